import { html, nothing, render } from '../../vendor/lit-html.js';
import { errorState, loadingState } from '../../lib/states.js';
import { EventTable } from './event-table.js';
import { fetchSurroundings } from './requests.js';
import { fieldText } from './rows.js';

/** @typedef {import('./rows.js').Row} Row */

const FIRST_LINES = 20;
const LINES_MAX = 640;

/** A dialog with the events before and after one event, from the same stream, host and source. */
export class Surroundings {
  element = document.createElement('dialog');
  #request = new AbortController();
  #table;

  /**
   * @param {import('./filter-buttons.js').OnFilter} onFilter
   * @param {AbortSignal} signal
   */
  constructor(onFilter, signal) {
    Object.assign(this.element, { id: 'surroundings', ariaLabel: 'Surrounding lines' });
    this.#table = new EventTable({ onFilter });
    this.element.addEventListener('close', () => this.element.open || this.#request.abort());
    signal.addEventListener('abort', () => this.close());
  }

  close() {
    this.element.close();
  }

  /**
   * @param {Row} event
   * @param {number} [lines] on each side
   */
  async show(event, lines = FIRST_LINES) {
    this.#request.abort();
    this.#request = new AbortController();
    const { signal } = this.#request;
    this.#render(event, loadingState());
    if (!this.element.open) this.element.showModal();
    try {
      const { rows, position, hasMore } = await fetchSurroundings(event, lines, signal);
      this.#table.replace(rows, position);
      const missing = html`<p class="notice warning">The event itself is not among these lines. The query may have changed its fields.</p>`;
      const more = html`<div><button id="more-lines" @click=${() => this.show(event, lines * 2)}>Show more lines</button></div>`;
      this.#render(
        event,
        html`${position < 0 ? missing : nothing}<div class="lines">${this.#table.element}</div>${hasMore && lines < LINES_MAX ? more : nothing}`,
      );
      this.element.querySelector('[aria-current]')?.scrollIntoView({ block: 'center' });
    } catch (error) {
      if (!signal.aborted) this.#render(event, errorState(error, () => this.show(event, lines)));
    }
  }

  /**
   * @param {Row} event
   * @param {unknown} content
   */
  #render(event, content) {
    const origin = ['index', 'host', '_source'].map((field) => fieldText(event, field)).filter(Boolean);
    render(
      html`
        <div class="stack">
          <div class="row">
            <h2>Surrounding lines</h2>
            <span class="muted grow truncate">${origin.join(' · ')}, oldest first</span>
            <button @click=${() => this.close()}>Close</button>
          </div>
          ${content}
        </div>
      `,
      this.element,
    );
  }
}
