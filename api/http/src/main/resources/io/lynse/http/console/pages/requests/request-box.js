// Edits and sends one request of the native or the Qdrant-compatible API, and shows the response.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { send, urlOf } from '../../lib/api.js';
import { formatDuration } from '../../lib/format.js';
import { hasKey } from '../../lib/key.js';
import { badge, errorState, loadingState } from '../../lib/states.js';
import { planTable, PROFILE_HEADERS, readPlan } from '../vectors/plan.js';
import { curlCommand, indentJson, toHttpRequest } from './http-request.js';
import { storageRefusal } from './request-history.js';

/** @typedef {import('./http-request.js').Draft} Draft */

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
const RESPONSE_CHARS_MAX = 200_000;

export class RequestBox {
  element = document.createElement('section');
  /** @type {Draft} */
  #draft = { api: 'native', method: 'POST', path: '', body: '' };
  /** @type {unknown} */
  #output = nothing;
  #running = new AbortController();
  #listener;

  /** @param {{onEdit: (draft: Draft) => void, onSend: (draft: Draft) => void}} listener */
  constructor(listener) {
    this.#listener = listener;
    Object.assign(this.element, { id: 'request', className: 'card stack', ariaLabel: 'Request' });
    this.element.addEventListener('keydown', (event) => {
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.repeat) void this.#send();
    });
    this.#render();
  }

  cancel() {
    this.#running.abort();
  }

  /**
   * Replaces the request, and discards the response, which belongs to the previous request.
   * @param {Draft} draft
   */
  setDraft({ api, method, path, body }) {
    this.cancel();
    this.#draft = { api, method, path, body };
    this.#show(nothing);
  }

  /** @param {Draft} draft an example or an earlier request that the user chose */
  choose(draft) {
    this.setDraft(draft);
    this.#listener.onEdit(this.#draft);
  }

  /** @param {Partial<Draft>} change */
  #edit(change) {
    this.#draft = { ...this.#draft, ...change };
    this.#listener.onEdit(this.#draft);
    this.#render();
  }

  /** @param {unknown} output */
  #show(output) {
    this.#output = output;
    this.#render();
  }

  async #send() {
    this.cancel();
    this.#running = new AbortController();
    const { signal } = this.#running;
    try {
      const { path, ...request } = toHttpRequest(this.#draft);
      this.#listener.onSend(this.#draft);
      this.#show(loadingState('Waiting for the response…'));
      const start = performance.now();
      const response = await send(path, { ...request, headers: PROFILE_HEADERS, returnsErrors: true, signal });
      const text = await readStart(response);
      if (!signal.aborted) this.#show(responseView(response, text, performance.now() - start));
    } catch (error) {
      if (!signal.aborted) this.#show(errorState(error));
    }
  }

  async #copy() {
    try {
      const request = toHttpRequest(this.#draft);
      const command = curlCommand(request, urlOf(request.path), hasKey());
      // A page has no clipboard over plain HTTP, except on the loopback address.
      const copied = await navigator.clipboard?.writeText(command).then(() => true, () => false);
      this.#show(html`
        <p role="status">
          ${copied ? 'Copied.' : 'The browser denies access to the clipboard. Select the command, and copy it.'}
          ${hasKey() ? html`Set <code>LYNSE_API_KEY</code> before you run it.` : nothing}
        </p>
        <pre id="curl" tabindex="0">${command}</pre>
      `);
    } catch (error) {
      this.#show(errorState(error));
    }
  }

  #render() {
    const { api, method, path, body } = this.#draft;
    /** @type {(name: string) => (event: {target: HTMLInputElement}) => void} */
    const edit = (name) => ({ target }) => this.#edit({ [name]: target.value });
    const refusal = storageRefusal(this.#draft);
    render(
      html`
        <div class="row">
          <select id="request-api" aria-label="API" @change=${edit('api')}>
            <option value="native" .selected=${api === 'native'}>Native</option>
            <option value="qdrant" .selected=${api === 'qdrant'}>Qdrant</option>
          </select>
          <select id="request-method" aria-label="Method" @change=${edit('method')}>
            ${METHODS.map((name) => html`<option .selected=${name === method}>${name}</option>`)}
          </select>
          <input id="request-path" class="mono" aria-label="Path" autocomplete="off" spellcheck="false"
            .value=${path} @input=${edit('path')}>
          <button id="request-copy" @click=${() => this.#copy()}>Copy as curl</button>
          <button id="request-send" class="primary" title="Ctrl+Enter" @click=${() => this.#send()}>Send</button>
        </div>
        <textarea id="request-body" class="mono" aria-label="JSON body" rows="10" autocomplete="off" spellcheck="false"
          ?hidden=${method === 'GET'} .value=${body} @input=${edit('body')}></textarea>
        ${refusal ? html`<p id="not-stored" class="muted">The browser does not store this request, because ${refusal}.</p>` : nothing}
        ${this.#output}
      `,
      this.element,
    );
  }
}

/**
 * Reads a body until it exceeds what the page shows.
 * @param {Response} response
 */
async function readStart(response) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  while (reader && text.length <= RESPONSE_CHARS_MAX) {
    const { done, value } = await reader.read();
    if (done) break;
    text += value;
  }
  await reader?.cancel();
  return text;
}

/**
 * @param {Response} response
 * @param {string} text
 * @param {number} elapsedMillis
 */
function responseView(response, text, elapsedMillis) {
  const shown = text.slice(0, RESPONSE_CHARS_MAX);
  const isJson = response.headers.get('Content-Type')?.startsWith('application/json');
  return html`
    <p id="response-status" class="row" role="status">
      ${badge(`Status ${response.status}`, response.ok ? 'good' : 'critical')}
      <span class="muted">${formatDuration(elapsedMillis)}</span>
      ${shown === text ? nothing : 'Only the start of the response is shown. Use curl for all of it.'}
    </p>
    ${planTable(readPlan(response))}
    <pre id="response" tabindex="0">${isJson ? indentJson(shown) : shown}</pre>
  `;
}
