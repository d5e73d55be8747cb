// A table of rows or hits. A row expands to its fields and its vector.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { isAborted } from '../../lib/api.js';
import { toJson } from '../../lib/json.js';
import { badge, errorState, loadingState } from '../../lib/states.js';
import { cellText, columnNames } from './fields.js';
import { formatId } from './row-id.js';
import { formatScore } from './scores.js';
import { spaceTitle } from './vector-spaces.js';
import { formatVector } from './vector-text.js';

/**
 * @typedef {import('./row-source.js').Row} Row
 * @typedef {import('./row-id.js').RowId} RowId
 * @typedef {import('./row-source.js').StoredVector} StoredVector
 * @typedef {{stored?: StoredVector, error?: unknown}} Details
 * @typedef {object} RowActions
 * @property {(id: RowId) => Promise<StoredVector>} readVector reads the chosen vector
 * @property {(id: RowId) => string} similarLink
 */

export class RowTable {
  element = document.createElement('div');
  #result;
  #actions;
  #columns;
  /** @type {Map<Row, Details>} */
  #expanded = new Map();

  /**
   * @param {import('./row-source.js').Page | import('./row-source.js').Hits} result
   * @param {RowActions} actions
   */
  constructor(result, actions) {
    this.#result = result;
    this.#actions = actions;
    this.#columns = columnNames(result.rows);
    this.element.className = 'scroll rows';
    this.#render();
  }

  #render() {
    render(
      html`
        <table id="rows">
          <thead>
            <tr>
              <th scope="col">Id</th>
              ${'scoreKind' in this.#result
                ? html`<th id="score-name" scope="col" class="number">${this.#result.scoreKind.name}</th>`
                : nothing}
              ${this.#columns.map((name) => html`<th scope="col" class="cell truncate">${name}</th>`)}
              <th scope="col"><span class="visually-hidden">Actions</span></th>
            </tr>
          </thead>
          <tbody>${this.#result.rows.map((row) => this.#row(row))}</tbody>
        </table>
      `,
      this.element,
    );
  }

  /** @param {Row} row */
  #row(row) {
    const id = formatId(row.id);
    const isSource = 'sourceId' in this.#result && this.#result.sourceId === row.id;
    return html`
      <tr class="summary">
        <th scope="row">
          <button class="expand mono truncate" aria-expanded=${this.#expanded.has(row)} @click=${() => this.#toggle(row)}
          >${id}</button>
        </th>
        ${row.score === undefined ? nothing : html`<td class="number score">${formatScore(row.score)}</td>`}
        ${this.#columns.map((name) => html`<td class="cell truncate">${cellText(row.fields, name)}</td>`)}
        <td class="number">
          ${isSource
            ? badge('query row', 'info')
            : html`<a href=${this.#actions.similarLink(row.id)} aria-label="Find similar to ${id}">Find similar</a>`}
        </td>
      </tr>
      ${this.#expanded.has(row) ? this.#details(row) : nothing}
    `;
  }

  /** @param {Row} row */
  #details(row) {
    const { stored, error } = this.#expanded.get(row) ?? {};
    const pending = error ? errorState(error, () => this.#expand(row)) : loadingState();
    return html`
      <tr class="details">
        <td colspan=${this.#columns.length + (row.score === undefined ? 2 : 3)}>
          <div class="stack">
            <div>${typeof row.id === 'string' ? 'String' : 'Integer'} id <code>${formatId(row.id)}</code></div>
            <div class="columns">
              ${valueBlock('Fields', 'fields', toJson(row.fields, 2))}
              ${stored ? vectorBlock(stored) : pending}
            </div>
          </div>
        </td>
      </tr>
    `;
  }

  /** @param {Row} row */
  #toggle(row) {
    if (this.#expanded.delete(row)) this.#render();
    else void this.#expand(row);
  }

  /** @param {Row} row */
  async #expand(row) {
    /** @type {Details} */
    const details = {};
    this.#expanded.set(row, details);
    this.#render();
    try {
      details.stored = await this.#actions.readVector(row.id);
    } catch (error) {
      if (isAborted(error)) return;
      details.error = error;
    }
    this.#render();
  }
}

/** @param {StoredVector} stored */
function vectorBlock({ space, vector }) {
  const title = `Vector: ${spaceTitle(space)}`;
  if (vector) return valueBlock(title, 'vector', formatVector(vector));
  return html`<div><h3>${title}</h3><p class="muted">The row does not have this vector.</p></div>`;
}

/**
 * @param {string} title
 * @param {string} className
 * @param {string} text
 */
function valueBlock(title, className, text) {
  return html`<div><h3>${title}</h3><pre class=${className} tabindex="0">${text}</pre></div>`;
}
