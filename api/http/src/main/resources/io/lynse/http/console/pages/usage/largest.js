// The largest streams and collections that the key may read.
import { html, nothing } from '../../vendor/lit-html.js';
import { mayOpen } from '../../lib/access.js';
import { ApiError, get, isAborted } from '../../lib/api.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { link } from '../../lib/route.js';
import { causeHint, emptyState, errorState, loadingState } from '../../lib/states.js';

/** @typedef {{name: string, href: string, bytes: number | null}} Item `bytes` is null if the size is unknown. */
/** @typedef {{items: Item[], matching: number}} Ranking */

const ROWS_MAX = 20;

/** One list. Each load cancels the previous one, and a failed load keeps the previous rows. */
export class LargestList {
  /** @type {Ranking | undefined} */
  #ranking;
  /** @type {unknown} */
  #error;
  #request = new AbortController();
  #kind;
  #load;

  /**
   * @param {string} kind such as `streams`
   * @param {(filter: string, signal: AbortSignal) => Promise<Ranking>} load
   */
  constructor(kind, load) {
    this.#kind = kind;
    this.#load = load;
  }

  /** @returns {LargestList[]} the lists that the key may read */
  static permitted() {
    return [
      ...(mayOpen('logs') ? [new LargestList('streams', loadStreams)] : []),
      ...(mayOpen('vectors') ? [new LargestList('collections', loadCollections)] : []),
    ];
  }

  /**
   * @param {string} filter
   * @param {AbortSignal} signal
   */
  async refresh(filter, signal) {
    // Each denied request would add an audit record.
    if (this.#error instanceof ApiError && [401, 403].includes(this.#error.status)) return;
    this.#request.abort();
    this.#request = new AbortController();
    try {
      this.#ranking = await this.#load(filter, AbortSignal.any([signal, this.#request.signal]));
      this.#error = undefined;
    } catch (error) {
      if (!isAborted(error)) this.#error = error;
    }
  }

  /** @param {() => unknown} retry */
  view(retry) {
    return html`
      <section id="largest-${this.#kind}" class="card stack">
        <h2>Largest ${this.#kind}</h2>
        ${this.#error ? errorState(this.#error, retry) : nothing}
        ${this.#ranking ? table(this.#kind, this.#ranking) : this.#error ? nothing : loadingState()}
      </section>
    `;
  }
}

/**
 * @param {string} kind
 * @param {Ranking} ranking
 */
function table(kind, { items, matching }) {
  if (items.length === 0) return emptyState(`No ${kind}.`);
  const largest = Math.max(1, ...items.map(({ bytes }) => bytes ?? 0));
  const row = (/** @type {Item} */ { name, href, bytes }) => html`
    <tr>
      <td class="truncate" title=${name}><a href=${href}>${name}</a></td>
      <td class="share"><progress aria-hidden="true" max=${largest} value=${bytes ?? 0}></progress></td>
      <td class="number">${bytes === null ? 'unknown' : formatBytes(bytes)}</td>
    </tr>
  `;
  const unknown = html`<p class="notice warning">Some sizes are unknown while a shard group is unavailable or has yet to be upgraded. ${causeHint()}</p>`;
  return html`
    ${items.some(({ bytes }) => bytes === null) ? unknown : nothing}
    <table class="largest" aria-label="Stored bytes of the largest ${kind}"><tbody>${items.map(row)}</tbody></table>
    ${matching > items.length ? html`<p class="muted">${items.length} of ${formatCount(matching)} ${kind}</p>` : nothing}
  `;
}

/**
 * Ranks the streams as the server ranks collections: an unknown size comes first, because it may be the largest.
 * @param {string} filter
 * @param {AbortSignal} signal
 * @returns {Promise<Ranking>}
 */
async function loadStreams(filter, signal) {
  /** @type {{name: string, stored_bytes?: number | null}[]} */
  const streams = (await get('/api/v1/indexes', {}, signal)).data.indexes;
  const words = filter.toLowerCase().split(/\s+/);
  const matching = streams.filter(({ name }) => words.every((word) => name.toLowerCase().includes(word)));
  const items = matching
    .sort((a, b) => (b.stored_bytes ?? Number.MAX_VALUE) - (a.stored_bytes ?? Number.MAX_VALUE))
    .slice(0, ROWS_MAX)
    .map(({ name, stored_bytes }) => ({ name, href: link('logs', { q: `from "${name}"` }), bytes: stored_bytes ?? null }));
  return { items, matching: matching.length };
}

/**
 * @param {string} filter
 * @param {AbortSignal} signal
 * @returns {Promise<Ranking>}
 */
async function loadCollections(filter, signal) {
  /** @type {{collections: {database: string, name: string, stored_bytes?: number | null}[], matching: number}} */
  const data = (await get('/api/v1/collections', { sort: 'stored_bytes', limit: ROWS_MAX, filter }, signal)).data;
  const items = data.collections.slice(0, ROWS_MAX).map(({ database, name, stored_bytes }) => {
    const collection = `${database}/${name}`;
    return { name: collection, href: link('vectors', { collection }), bytes: stored_bytes ?? null };
  });
  return { items, matching: data.matching };
}
