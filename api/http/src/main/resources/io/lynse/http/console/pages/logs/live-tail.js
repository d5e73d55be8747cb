import { html, nothing, render } from '../../vendor/lit-html.js';
import { formatCount } from '../../lib/format.js';
import { parseJson } from '../../lib/json.js';
import { currentKey } from '../../lib/key.js';
import { badge, emptyState, errorState } from '../../lib/states.js';
import { dialectOf } from './dialect.js';
import { readEventStream } from './event-stream.js';
import { EventTable } from './event-table.js';

const ROWS_MAX = 300;
const STORED_EVENTS = 50;

/** A new row moves every visible row. Repainting them in every frame would leave little time for input. */
const BATCH_MILLIS = 100;

/** @type {Record<string, string>} */
const CLOSE_REASONS = {
  max_session_duration: 'The live tail reached its maximum duration.',
  server_shutdown: 'The server is stopping.',
};

/**
 * One live tail session. It always reads the stream, so that it does not fall behind, and keeps only the newest events.
 * It parses and renders each batch in one frame. While the tail is paused or the tab is hidden, it does neither.
 */
export class LiveTail {
  element = document.createElement('div');
  events;
  /** @type {string[]} The JSON of the events that are not rendered yet, oldest first. */
  #pending = [];
  /** @type {string[]} The JSON of the newest events, whether rendered or not. */
  #newest = [];
  #received = 0;
  #receivedAtPause = 0;
  #paused = false;
  /** @type {'Connecting' | 'Live' | 'Ended'} */
  #status = 'Connecting';
  /** @type {unknown} */
  #failure;
  #frameRequested = false;
  #requests;
  #onRestart;

  /**
   * @param {import('./requests.js').Search} search
   * @param {import('./event-table.js').EventActions} actions
   * @param {() => import('./event-table.js').Display} display
   * @param {() => void} onRestart
   */
  constructor(search, actions, display, onRestart) {
    Object.assign(this.element, { id: 'tail', className: 'stack' });
    this.#onRestart = onRestart;
    this.#requests = dialectOf(search.query).requests;
    this.events = new EventTable({ ...actions, onExpand: () => this.#setPaused(true) }, display);
    this.#render();
    this.#read(search);
  }

  /**
   * The server ends a tail when its token expires, so the tail reconnects with each renewed token. The stored events of
   * the new connection fill the gap.
   * @param {import('./requests.js').Search} search
   */
  async #read(search) {
    const renewed = new AbortController();
    const signal = AbortSignal.any([search.signal, renewed.signal]);
    let repeated = [...this.#newest];
    try {
      const response = await this.#requests.openTail({ ...search, signal }, STORED_EVENTS);
      this.#status = 'Live';
      this.#requestFrame();
      const key = currentKey();
      addEventListener('sessionchange', () => key !== currentKey() && renewed.abort(), { signal });
      await readEventStream(response, (name, data) => {
        if (name === 'catchup_done') repeated = [];
        const position = repeated.indexOf(data);
        if (position < 0) this.#receive(name, data);
        else repeated.splice(position, 1);
      }).catch(() => {});
      if (this.#status === 'Live' && renewed.signal.aborted) return void this.#read(search);
      if (this.#status === 'Live') this.#failure = 'The connection to the server was lost.';
    } catch (error) {
      this.#failure = error;
    }
    this.#status = 'Ended';
    if (!search.signal.aborted) this.#requestFrame();
  }

  /**
   * @param {string} name
   * @param {string} data
   */
  #receive(name, data) {
    if (name === 'result') {
      this.#received++;
      if (this.#pending.push(data) > ROWS_MAX) this.#pending.shift();
      if (this.#newest.push(data) > ROWS_MAX) this.#newest.shift();
    } else if (name === 'error' || name === 'close') {
      const { error, reason } = parseJson(data);
      this.#status = 'Ended';
      this.#failure = error ?? CLOSE_REASONS[reason];
    }
    this.#requestFrame();
  }

  /** @param {boolean} paused */
  #setPaused(paused) {
    if (paused && !this.#paused) this.#receivedAtPause = this.#received - this.#pending.length;
    this.#paused = paused;
    this.#render();
  }

  #requestFrame() {
    if (this.#frameRequested) return;
    this.#frameRequested = true;
    const frame = () => {
      this.#frameRequested = false;
      this.#render();
    };
    setTimeout(() => requestAnimationFrame(frame), BATCH_MILLIS);
  }

  #render() {
    if (!this.#paused) this.events.prepend(this.#pending.splice(0).map(this.#requests.tailRow), ROWS_MAX);
    const isLive = this.#status === 'Live';
    const waiting = emptyState('Waiting for events.', 'Matching events appear here as they arrive.');
    const newer = this.#paused ? `, ${formatCount(this.#received - this.#receivedAtPause)} since the pause` : '';
    render(
      html`
        <div class="row">
          <button id="pause" @click=${() => this.#setPaused(!this.#paused)}>${this.#paused ? 'Resume' : 'Pause'}</button>
          <span role="status">${isLive && this.#paused ? badge('Paused', 'warning') : badge(this.#status, isLive ? 'good' : 'neutral')}</span>
          <span class="muted" id="tail-count">${formatCount(this.#received)} received${newer}.</span>
          ${this.#received > ROWS_MAX ? html`<span class="muted">Only the newest ${ROWS_MAX} are kept.</span>` : nothing}
        </div>
        ${this.#failure ? errorState(this.#failure, this.#onRestart) : nothing}
        ${this.#received > 0 ? this.events.element : isLive ? waiting : nothing}
      `,
      this.element,
    );
  }
}
