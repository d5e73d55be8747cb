// The vectors and indexes of a collection.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { badge } from '../../lib/states.js';

/**
 * @typedef {object} Index An entry of POST /list_indexes.
 * @property {string} kind
 * @property {string} name
 * @property {number | null} dim
 * @property {number | null} vectors
 * @property {number | null} vector_bytes
 * @property {boolean} estimated
 * @property {string | null} index_mode
 * @property {keyof typeof STATES} state
 * @property {number} indexed_rows
 * @property {number} index_bytes
 * @typedef {{indexes: Index[], missing_groups: string[], qdrant_port: number | null}} IndexList
 * @typedef {IndexList & {properties: Record<string, string>, spaces: import('./vector-spaces.js').VectorSpace[]}} Description
 */

/** @type {Record<string, string>} in the order of the table */
const KINDS = {
  dense: 'Dense',
  multivector: 'Multivector',
  sparse: 'Sparse',
  bm25: 'Text search',
  path_bm25: 'Text query',
  match: 'Text filter',
  field: 'Field filter',
  elements: 'Typed filter',
  values: 'Facets, order',
  presence: 'Vector filter',
  stamps: 'Row order',
};

/** @type {Record<string, string>} */
const EMPTY_NAMES = { bm25: 'all fields', stamps: 'built-in' };

const STATES = /** @type {const} */ ({
  ready: { tone: 'good', help: 'Searches use the index. New rows and small segments do not need it.' },
  building: { tone: 'info', help: 'Searches scan the rows that are not indexed yet.' },
  failed: { tone: 'critical', help: 'A part of the index could not be built. Searches scan its rows.' },
  on_demand: { tone: 'neutral', help: 'No segment has this index yet. Queries build it when they need it.' },
  exact: { tone: 'neutral', help: 'No index is set. Searches scan all rows.' },
});

/**
 * @param {Description} description
 * @param {number | null} rows the live rows of the collection, if they are known
 */
export function indexTable({ indexes, missing_groups: missing, spaces }, rows) {
  const order = Object.keys(KINDS);
  const sorted = indexes.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
  return html`
    <section id="indexes" class="card stack" aria-labelledby="indexes-title">
      <h2 id="indexes-title">Vectors and indexes</h2>
      ${missing.length > 0
        ? html`<p class="notice warning">
            The table omits shard groups that are unavailable or run an older release: ${missing.join(', ')}.
          </p>`
        : nothing}
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>Name</th><th>Kind</th><th class="number">Vectors</th><th class="number">Vector size</th>
              <th>Index</th><th>State</th><th>Indexed rows</th><th class="number">Index size</th>
            </tr>
          </thead>
          <tbody>${sorted.map((index) => indexRow(index, missing.length > 0 ? null : rows, spaces))}</tbody>
        </table>
      </div>
    </section>
  `;
}

/**
 * @param {Index} index
 * @param {number | null} rows
 * @param {Description['spaces']} spaces
 */
function indexRow(index, rows, spaces) {
  const { kind, name, dim, state, indexed_rows: indexed } = index;
  const about = index.estimated ? html`<span title="Estimated from a sample of the rows">≈ </span>` : nothing;
  const qdrantName = spaces.find((space) => space.kind === kind && space.field === name && space.name !== name)?.name;
  const hasIndex = state !== 'exact' && state !== 'on_demand';
  return html`
    <tr>
      <th scope="row">
        ${name || html`<span class="muted">${EMPTY_NAMES[kind] ?? 'unnamed'}</span>`}
        ${qdrantName ? html`<span class="muted" title="The name in Qdrant's API">(${qdrantName})</span>` : nothing}
      </th>
      <td class="nowrap">${KINDS[kind] ?? kind} ${dim ? html`<span class="muted">${dim} dim</span>` : nothing}</td>
      <td class="number">${about}${formatCount(index.vectors)}</td>
      <td class="number">${about}${formatBytes(index.vector_bytes)}</td>
      <td class="nowrap">${index.index_mode ?? (kind === 'bm25' ? 'BM25' : 'Inverted')}</td>
      <td title=${STATES[state].help}>${badge(state.replace('_', ' '), STATES[state].tone)}</td>
      <td class="nowrap">
        ${hasIndex && rows ? html`<progress aria-label="Indexed rows" max=${rows} value=${indexed}></progress>` : nothing}
        ${formatCount(hasIndex ? indexed : null)}
      </td>
      <td class="number">${formatBytes(index.index_bytes || null)}</td>
    </tr>
  `;
}
