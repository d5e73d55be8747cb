import { html, nothing, render } from '../../vendor/lit-html.js';
import { toJson } from '../../lib/json.js';
import { filterButtons } from './filter-buttons.js';
import { differingLabels, labelSet } from './label-set.js';
import { hasMatch, lineText } from './line-text.js';
import { cellText, fieldText, fieldValues, isFilterable, severity } from './rows.js';
import { TableTools } from './table-tools.js';

/** @typedef {import('./rows.js').Row} Row */
/** @typedef {import('./url-state.js').Layout} Layout */
/**
 * @typedef {object} EventActions
 * @property {import('./filter-buttons.js').OnFilter} onFilter
 * @property {(event: Row) => void} [onSurroundings]
 * @property {(change: Partial<Layout>) => void} [onLayout] without it, the table has no controls for its layout
 */
/** @typedef {Layout & {terms: RegExp[], hasSurroundings: (row: Row) => boolean}} Display `terms` are the texts to mark. */

/** The browser lays out all text of a cell, including the part that it clips. */
const CLIPPED = { visible: 60, total: 300 };
const WRAPPED = { visible: 1000, total: 1000 };
const COLUMN_CHARS_MAX = 40;
const CELL_CHARS_MAX = 200;
const MESSAGE_FIELDS = ['message', 'msg'];
const FIELDS_NOT_SUMMARIZED = new Set(
  '_time _raw _source _sourcetype _labels _metadata index timestamp @timestamp time detected_level sourcetype'.split(' '),
);

/**
 * A table of events, each of which expands to all its fields. Every event is a `tbody` that is rendered once, so that
 * adding an event does not render the others.
 */
export class EventTable {
  element = document.createElement('div');
  #table = document.createElement('table');
  #head = this.#table.createTHead();
  /** @type {Row[]} */
  #rows = [];
  /** @type {string[]} */
  #columns = [];
  /** @type {Row | undefined} */
  #current;
  /** @type {Set<string>} The JSON of the expanded events. They stay expanded when more rows are loaded. */
  #expanded = new Set();
  #actions;
  #display;
  #tools;

  /**
   * @param {EventActions & {onExpand?: () => void}} actions
   * @param {() => Display} display returns the current settings
   */
  constructor(actions, display) {
    this.#actions = actions;
    this.#display = display;
    this.#tools = actions.onLayout && new TableTools(actions.onLayout);
    this.#table.className = 'events';
    render(html`${this.#tools?.element}<div class="scroll">${this.#table}</div>`, this.element);
  }

  /**
   * @param {Row[]} rows
   * @param {number} [current] the position of a row to highlight
   */
  replace(rows, current = -1) {
    this.#rows = rows;
    this.#current = rows[current];
    this.refresh();
  }

  /** Renders all rows again, after a change of the display settings. */
  refresh() {
    this.#columns = this.#display().columns ?? differingLabels(this.#rows);
    this.#renderRows();
    this.#renderHead();
  }

  /**
   * Adds events at the top, and removes events from the bottom. Columns are only added, so that the table stays steady.
   * @param {Row[]} rows oldest first
   * @param {number} rowsMax
   */
  prepend(rows, rowsMax) {
    if (rows.length === 0) return;
    const added = rows.toReversed();
    const columnCount = this.#columns.length;
    this.#rows = [...added, ...this.#rows].slice(0, rowsMax);
    this.#columns = this.#display().columns ?? differingLabels(this.#rows, this.#columns);
    if (this.#columns.length !== columnCount) this.#renderRows();
    else this.#head.after(...added.map((row) => this.#body(row, false)));
    for (let excess = this.#table.tBodies.length - rowsMax; excess > 0; excess--) this.#table.lastElementChild?.remove();
    this.#renderHead();
  }

  #renderRows() {
    this.#table.replaceChildren(this.#head, ...this.#rows.map((row) => this.#body(row, this.#expanded.size > 0 && this.#expanded.has(toJson(row)))));
  }

  #renderHead() {
    const display = this.#display();
    const chars = (/** @type {string} */ name) => Math.max(name.length + 1, ...this.#rows.map((row) => fieldText(row, name).length));
    const widths = this.#columns.map((name) => `calc(${Math.min(chars(name), COLUMN_CHARS_MAX)}ch + 14px)`);
    this.#table.style.setProperty('--columns', ['var(--time-width)', ...widths].join(' '));
    this.#table.classList.toggle('wrapped', display.wrap);
    render(html`<tr><th>Time</th>${this.#columns.map((name) => html`<th class="truncate">${name}</th>`)}<th>Event</th></tr>`, this.#head);
    this.#tools?.show(this.#rows, this.#columns, display);
  }

  /**
   * @param {Row} row
   * @param {boolean} expanded
   * @param {HTMLElement} body
   */
  #body(row, expanded, body = document.createElement('tbody')) {
    const toggle = () => {
      if (expanded) this.#expanded.delete(toJson(row));
      else this.#expanded.add(toJson(row));
      if (!expanded) this.#actions.onExpand?.();
      this.#body(row, !expanded, body);
    };
    // Selecting text in the row ends with a click, which must not expand the event.
    const toggleUnlessSelecting = (/** @type {MouseEvent} */ event) =>
      (event.target instanceof HTMLButtonElement || getSelection()?.isCollapsed) && toggle();
    const cells = this.#columns.map((name) => cellText(row, name).slice(0, CELL_CHARS_MAX)).map((text) => html`<td class="label" title=${text}>${text}</td>`);
    const line = summary(row, this.#columns, this.#display());
    if (row === this.#current) body.setAttribute('aria-current', 'true');
    render(
      html`<tr class="summary ${severity(row)}" @click=${toggleUnlessSelecting}><td class="time"><button
        class="quiet disclosure" aria-expanded=${expanded}>${cellText(row, '_time') || 'Fields'}</button></td>${cells}<td
        class="line">${line}</td></tr>${expanded ? this.#details(row) : nothing}`,
      body,
    );
    return body;
  }

  /** @param {Row} row */
  #details(row) {
    const { onFilter, onSurroundings } = this.#actions;
    const { terms, hasSurroundings } = this.#display();
    /** @type {(field: string, value: string) => unknown} */
    const content = (field, value) =>
      isFilterable(field) ? filterButtons(field, value, onFilter) : html`<span>${lineText(value, field === '_raw' ? terms : [])}</span>`;
    /** @param {string} field */
    const entry = (field) => html`<dt>${field}</dt>${fieldValues(row, field).map((value) => html`<dd>${content(field, value)}</dd>`)}`;
    const surroundings =
      onSurroundings && hasSurroundings(row)
        ? html`<button class="small surroundings" @click=${() => onSurroundings(row)}>Show surrounding lines</button>`
        : nothing;
    return html`<tr class="details"><td colspan=${this.#columns.length + 2}>${surroundings}<dl>${Object.keys(row).map(entry)}</dl></td></tr>`;
  }
}

/**
 * Returns an event's line. A JSON event shows its message first and then its fields, because the start of its raw line
 * is usually a timestamp.
 * @param {Row} row
 * @param {string[]} columns
 * @param {Display} display
 */
function summary(row, columns, { wrap, terms }) {
  const limits = wrap ? WRAPPED : CLIPPED;
  const raw = fieldText(row, '_raw');
  const rawLine = () => lineText(raw.trimEnd(), terms, limits);
  if (raw !== '' && !raw.startsWith('{')) return rawLine();
  const messageField = MESSAGE_FIELDS.find((name) => name in row);
  // A LogQL entry has no `_source`, and its labels may include none of the fields of its line.
  if (raw !== '' && !messageField && !('_source' in row)) return rawLine();
  const message = messageField ? fieldText(row, messageField).trimEnd() : '';
  const isShownElsewhere = (/** @type {string} */ name) => name === messageField || columns.includes(name) || (raw !== '' && labelSet(row).has(name));
  const fields = Object.keys(row)
    .filter((name) => !isShownElsewhere(name) && !FIELDS_NOT_SUMMARIZED.has(name))
    .map((name) => `${name}=${fieldText(row, name)}`)
    .join(' ');
  const hidesMatch = hasMatch(raw, terms) && !hasMatch(message, terms) && !hasMatch(fields, terms);
  if (hidesMatch || message + fields === '') return rawLine();
  if (message === '') return lineText(fields, terms, limits);
  if (fields === '') return lineText(message, terms, limits);
  const remaining = { visible: Math.min(limits.visible - message.length, CLIPPED.total), total: CLIPPED.total };
  return html`${lineText(message, terms, limits)} <span class="muted">${lineText(fields, terms, remaining)}</span>`;
}
