// Lists the sent requests. Choosing one puts it into the editor, and does not send it.
import { html, render } from '../../vendor/lit-html.js';
import { formatTime } from '../../lib/format.js';
import { emptyState } from '../../lib/states.js';
import { lastDraft, sentRequests } from './request-history.js';

/** @typedef {import('./http-request.js').Draft} Draft */

const EXCERPT_CHARS_MAX = 200;

export class HistoryPanel {
  element = document.createElement('section');
  #filter = '';
  #choose;

  /** @param {(draft: Draft) => void} choose */
  constructor(choose) {
    this.#choose = choose;
    Object.assign(this.element, { id: 'request-history', className: 'card stack', ariaLabel: 'History' });
    this.refresh();
  }

  refresh() {
    const all = sentRequests.read();
    const filter = this.#filter.toLowerCase();
    const matches = all.filter(({ method, path, body }) => `${method} ${path} ${body}`.toLowerCase().includes(filter));
    /** @param {{target: HTMLInputElement}} event */
    const edit = ({ target }) => {
      this.#filter = target.value;
      this.refresh();
    };
    const clear = () => {
      sentRequests.clear();
      lastDraft.clear();
      this.refresh();
    };
    render(
      html`
        <div class="row">
          <h2 class="grow">History</h2>
          <button class="small" ?disabled=${all.length === 0} @click=${clear}>Clear history</button>
        </div>
        <input type="search" aria-label="Find a request" placeholder="Find a request" ?hidden=${all.length === 0} @input=${edit}>
        ${matches.length > 0
          ? html`<ul>${matches.map((entry) => this.#item(entry))}</ul>`
          : emptyState(all.length === 0 ? 'No requests yet' : 'No request contains this text')}
      `,
      this.element,
    );
  }

  /** @param {Draft & {time: number}} entry */
  #item(entry) {
    const { api, method, path, body, time } = entry;
    const segments = path.slice(0, EXCERPT_CHARS_MAX).split(/(?=\/)/).map((segment) => html`${segment}<wbr>`);
    return html`
      <li>
        <button class="quiet entry" @click=${() => this.#choose(entry)}>
          <span class="mono target"><strong>${method}</strong> ${segments}</span>
          <span class="mono truncate">${body.slice(0, EXCERPT_CHARS_MAX)}</span>
          <span class="truncate">${api === 'qdrant' ? 'Qdrant' : 'Native'} · ${formatTime(time)}</span>
        </button>
      </li>
    `;
  }
}
