// Templates for the index state and the distribution of a collection.
import { html, nothing } from '../../vendor/lit-html.js';
import { mayOpen } from '../../lib/access.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { link } from '../../lib/route.js';
import { badge, causeHint } from '../../lib/states.js';
import { qualifiedName } from './query.js';

/**
 * @typedef {object} Collection An entry of GET /api/v1/collections. A count is null if a group does not respond.
 * @property {string} database
 * @property {string} name
 * @property {string | null} description
 * @property {number | null} dim
 * @property {string | null} dtype
 * @property {number | null} rows
 * @property {number | null} deleted_rows
 * @property {number | null} vector_bytes
 * @property {string} index_mode
 * @property {string | null} index_state
 * @property {number | null} unindexed_rows
 * @property {string | null} index_problem
 * @property {{group: string, rows: number | null}[]} groups
 * @property {string[]} unavailable_groups
 */

/** The only group of a node without a cluster. */
const STANDALONE_GROUP = 'standalone';

/** @param {Collection} collection */
export function indexState({ index_state: state, index_problem: problem }) {
  if (problem) return html`<span title=${problem}>${badge('incomplete', 'warning')}</span>`;
  if (state === 'ready') return badge(state, 'good');
  return state === 'building' ? badge(state, 'info') : badge(state ?? 'unknown');
}

/**
 * Draws one bar per shard group, scaled to the largest group. The bars share a path, because an element per bar makes
 * a list of 100 collections slow.
 * @param {Collection} collection
 */
export function distribution({ groups, unavailable_groups: unavailable }) {
  const largest = Math.max(1, ...groups.map(({ rows }) => rows ?? 0));
  const description = groups.map(({ group, rows }) => `${group}: ${formatCount(rows)}`).join('\n');
  /** @param {(part: Collection['groups'][number]) => number} height from 0 to 1 */
  const bars = (height) => groups.map((part, x) => `M${x} 1v-${height(part).toFixed(2)}h.85V1z`).join('');
  return html`
    <div class="distribution">
      <svg class="bars" role="img" width=${7 * groups.length} viewBox="0 0 ${groups.length} 1" preserveAspectRatio="none">
        <title>Rows per group:\n${description}</title>
        <path d=${bars(({ rows }) => (rows ?? 0) / largest)}></path>
        <path class="missing" d=${bars(({ rows }) => (rows === null ? 1 : 0))}></path>
      </svg>
      ${unavailable.length > 0
        ? badge(`${unavailable.length > 2 ? `${unavailable.length} groups` : unavailable.join(', ')} unavailable`, 'critical')
        : html`<span class="muted nowrap">${groups.length} ${groups.length === 1 ? 'group' : 'groups'}</span>`}
    </div>
  `;
}

/** @param {Collection} collection */
export function collectionFacts(collection) {
  const { description, rows, deleted_rows: deleted, dim, dtype, groups, unavailable_groups: unavailable } = collection;
  return html`
    <section id="facts" class="card stack" aria-label="Collection">
      ${description ? html`<p class="description">${description}</p>` : nothing}
      <dl>
        <div><dt>Rows</dt><dd>${formatCount(rows)}</dd></div>
        ${deleted ? html`<div><dt>Deleted rows</dt><dd>${formatCount(deleted)}</dd></div>` : nothing}
        <div><dt>Dimension</dt><dd>${formatCount(dim || null)} <span class="muted">${dtype}</span></dd></div>
        <div><dt>Vector size</dt><dd>${formatBytes(collection.vector_bytes)}</dd></div>
        <div><dt>Index</dt><dd>${collection.index_mode} ${indexState(collection)}</dd></div>
        ${collection.unindexed_rows && collection.index_state !== 'exact'
          ? html`<div><dt>Unindexed rows</dt><dd>${formatCount(collection.unindexed_rows)}</dd></div>`
          : nothing}
        <div><dt>Distribution</dt><dd>${distribution(collection)}</dd></div>
      </dl>
      <p class="row links">
        <a id="open-requests" href=${link('requests', { collection: qualifiedName(collection) })}>Send a request…</a>
        ${groups[0]?.group === STANDALONE_GROUP || !mayOpen('cluster')
          ? nothing
          : html`<a id="reshard" href=${link('cluster', { reshard: qualifiedName(collection) })}>Reshard…</a>`}
      </p>
      ${collection.index_problem
        ? html`<p class="notice warning">The index is incomplete: ${collection.index_problem}</p>`
        : nothing}
      ${unavailable.length > 0
        ? html`
            <p class="notice warning">
              Unavailable shard groups: ${unavailable.join(', ')}. ${causeHint()}
            </p>
          `
        : nothing}
      ${groups.length > 1
        ? html`
            <details>
              <summary class="muted">Rows per group</summary>
              <dl>${groups.map((part) => html`<div><dt>${part.group}</dt><dd>${formatCount(part.rows)}</dd></div>`)}</dl>
            </details>
          `
        : nothing}
    </section>
  `;
}
