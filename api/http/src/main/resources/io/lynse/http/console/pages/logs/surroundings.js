import { html, nothing, render } from '../../vendor/lit-html.js';
import { errorState, loadingState } from '../../lib/states.js';
import { EventTable } from './event-table.js';
import { labelSet } from './label-set.js';
import { fieldText } from './rows.js';
import { nextNanosecond } from './time-range.js';

/** @typedef {import('./rows.js').Row} Row */
/** @typedef {import('./label-set.js').LabelSet} LabelSet */
/** @typedef {import('./dialect.js').Dialect} Dialect */
/** @typedef {{event: Row, dialect: Dialect, labels: LabelSet, lines: number}} Selection `lines` counts each side of the event. */

const FIRST_LINES = 20;
const LINES_MAX = 640;
const SIMULTANEOUS_EVENTS_MAX = 5000;

/** A dialog with the events before and after one event that have its label set. The user can drop labels to see more. */
export class Surroundings {
  element = document.createElement('dialog');
  #request = new AbortController();
  #table;

  /**
   * @param {import('./filter-buttons.js').OnFilter} onFilter
   * @param {() => import('./event-table.js').Display} display
   * @param {AbortSignal} signal
   */
  constructor(onFilter, display, signal) {
    Object.assign(this.element, { id: 'surroundings', ariaLabel: 'Surrounding lines' });
    this.#table = new EventTable({ onFilter }, () => ({ ...display(), columns: undefined }));
    this.element.addEventListener('close', () => this.element.open || this.#request.abort());
    signal.addEventListener('abort', () => this.close());
  }

  close() {
    this.element.close();
  }

  /**
   * @param {Row} event
   * @param {Dialect} dialect the language of the query that returned the event
   */
  show(event, dialect) {
    return this.#load({ event, dialect, labels: labelSet(event), lines: FIRST_LINES });
  }

  /** @param {Selection} selection */
  async #load(selection) {
    this.#request.abort();
    this.#request = new AbortController();
    const { signal } = this.#request;
    const { lines } = selection;
    this.#render(selection, loadingState());
    if (!this.element.open) this.element.showModal();
    try {
      const { rows, position, hasMore } = await fetchSurroundings(selection, signal);
      this.#table.replace(rows, position);
      const missing = html`<p class="notice warning">The event itself is not among these lines. The query may have changed its labels. Ignore a label to see more lines.</p>`;
      const more = html`<div><button id="more-lines" @click=${() => this.#load({ ...selection, lines: lines * 2 })}>Show more lines</button></div>`;
      this.#render(
        selection,
        html`${position < 0 ? missing : nothing}<div class="lines">${this.#table.element}</div>${hasMore && lines < LINES_MAX ? more : nothing}`,
      );
      this.element.querySelector('[aria-current]')?.scrollIntoView({ block: 'center' });
    } catch (error) {
      if (!signal.aborted) this.#render(selection, errorState(error, () => this.#load(selection)));
    }
  }

  /**
   * @param {Selection} selection
   * @param {unknown} content
   */
  #render(selection, content) {
    const all = [...labelSet(selection.event)];
    /** @param {[string, string]} label */
    const labelButton = ([name, value]) => {
      const applies = selection.labels.has(name);
      const labels = new Map(all.filter(([other]) => (other === name ? !applies : selection.labels.has(other))));
      return html`<button class="small mono truncate" aria-pressed=${applies} title=${applies ? 'Ignore this label' : 'Require this label'}
        @click=${() => this.#load({ ...selection, labels })}>${name}=${value || html`<i>none</i>`}</button>`;
    };
    render(
      html`
        <div class="stack">
          <div class="row">
            <h2>Surrounding lines</h2>
            <span class="muted grow truncate">Oldest first. Click a label to ignore it.</span>
            <button @click=${() => this.close()}>Close</button>
          </div>
          <div class="row origin" role="group" aria-label="Labels of the lines">${all.map(labelButton)}</div>
          ${content}
        </div>
      `,
      this.element,
    );
  }
}

/**
 * Returns an event and its neighbors, oldest first.
 * @param {Selection} selection
 * @param {AbortSignal} signal
 * @returns {Promise<{rows: Row[], position: number, hasMore: boolean}>} the event's position is -1 if it was not found
 */
async function fetchSurroundings({ event, dialect, labels, lines }, signal) {
  const time = fieldText(event, '_time');
  const later = nextNanosecond(time);
  const read = (/** @type {import('./requests.js').Slice} */ slice) => dialect.requests.fetchByLabels(labels, slice, signal);
  // Many lines can have the same time, and the event can be any of them.
  const [before, simultaneous, after] = await Promise.all([
    read({ to: time, take: 'newest', limit: lines + 1 }),
    read({ from: time, to: later, take: 'oldest', limit: SIMULTANEOUS_EVENTS_MAX }),
    read({ from: later, take: 'oldest', limit: lines + 1 }),
  ]);
  const found = findEvent(event, simultaneous);
  const all = [...before, ...simultaneous, ...(simultaneous.length < SIMULTANEOUS_EVENTS_MAX ? after : [])];
  const center = before.length + Math.max(found, 0);
  const start = Math.max(center - lines, 0);
  const rows = all.slice(start, center + lines + 1);
  return { rows, position: found < 0 ? -1 : center - start, hasMore: rows.length < all.length };
}

/**
 * Returns the position of an event among those of its time, or -1. The query may have rewritten the event's line.
 * @param {Row} event
 * @param {Row[]} simultaneous
 */
function findEvent(event, simultaneous) {
  const candidates = simultaneous.filter((row) => [...labelSet(event)].every(([name, value]) => fieldText(row, name) === value));
  return simultaneous.indexOf(candidates.length === 1 ? candidates[0] : (candidates.find((row) => row._raw === event._raw) ?? {}));
}
