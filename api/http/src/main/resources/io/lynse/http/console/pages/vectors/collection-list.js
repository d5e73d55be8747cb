// One page of the table of collections. The server filters and pages the list.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { link } from '../../lib/route.js';
import { emptyState } from '../../lib/states.js';
import { distribution, indexState } from './collection-facts.js';
import { qualifiedName } from './query.js';

/**
 * @typedef {import('./collection-facts.js').Collection} Collection
 * @typedef {{collections: Collection[], matching: number, total: number}} Listing
 * @typedef {{filter: string, unready: 'true' | null, offset: number}} ListView
 */

export const PAGE_SIZE = 100;

/**
 * @param {URLSearchParams} params
 * @returns {ListView}
 */
export function readListView(params) {
  return {
    filter: params.get('filter') ?? '',
    unready: params.get('unready') === 'true' ? 'true' : null,
    offset: Math.max(0, parseInt(params.get('offset') ?? '', 10) || 0),
  };
}

/**
 * @param {Listing} listing
 * @param {ListView} view
 * @param {(view: ListView) => void} show
 */
export function collectionList({ collections, matching, total }, view, show) {
  if (total === 0) return html`<section class="card">${noCollections()}</section>`;
  /** @param {{target: HTMLInputElement}} event */
  const edit = ({ target }) => show({ ...view, filter: target.value, offset: 0 });
  /** @param {{target: HTMLInputElement}} event */
  const toggle = ({ target }) => show({ ...view, unready: target.checked ? 'true' : null, offset: 0 });
  return html`
    <section class="card stack" aria-label="Collections">
      <div class="row">
        <input id="collection-filter" type="search" autocomplete="off" aria-label="Filter collections"
          placeholder="Filter by name or index" .value=${view.filter} @input=${edit}>
        <label>
          <input id="collection-unready" type="checkbox" .checked=${view.unready !== null} @change=${toggle}>
          Only building or failing
        </label>
        <span id="collection-count" class="muted" role="status">${formatCount(matching)} of ${formatCount(total)}</span>
        ${matching > PAGE_SIZE || view.offset > 0 ? pager(matching, view, show) : nothing}
      </div>
      ${collections.length > 0
        ? table(collections)
        : emptyState(matching > 0 ? 'This page is empty' : 'No collection matches the filter')}
    </section>
  `;
}

/**
 * @param {number} matching
 * @param {ListView} view
 * @param {(view: ListView) => void} show
 */
function pager(matching, view, show) {
  const page = Math.ceil(view.offset / PAGE_SIZE);
  const pages = Math.max(1, Math.ceil(matching / PAGE_SIZE));
  /** @param {number} target */
  const turn = (target) => show({ ...view, offset: Math.min(target, pages - 1) * PAGE_SIZE });
  return html`
    <div id="collection-pages" class="row">
      <button ?disabled=${page === 0} @click=${() => turn(page - 1)}>Previous</button>
      <span class="muted">Page ${page + 1} of ${Math.max(pages, page + 1)}</span>
      <button ?disabled=${page + 1 >= pages} @click=${() => turn(page + 1)}>Next</button>
    </div>
  `;
}

/** @param {Collection[]} collections */
function table(collections) {
  return html`
    <div class="scroll">
      <table id="collections">
        <thead>
          <tr>
            <th scope="col">Collection</th>
            <th scope="col" class="number">Rows</th>
            <th scope="col" class="number">Dimension</th>
            <th scope="col" class="number">Vector size</th>
            <th scope="col">Index</th>
            <th scope="col">Distribution</th>
          </tr>
        </thead>
        <tbody>${collections.map(row)}</tbody>
      </table>
    </div>
  `;
}

/** @param {Collection} collection */
function row(collection) {
  const name = qualifiedName(collection);
  return html`
    <tr>
      <th scope="row">
        <a href=${link('vectors', { collection: name })}>${name}</a>
        ${collection.description ? html`<div class="muted truncate">${collection.description}</div>` : nothing}
      </th>
      <td class="number" data-unit="rows">${formatCount(collection.rows)}</td>
      <td class="number" data-unit="dimensions">${formatCount(collection.dim || null)}</td>
      <td class="number">${formatBytes(collection.vector_bytes)}</td>
      <td class="nowrap">${collection.index_mode} ${indexState(collection)}</td>
      <td>${distribution(collection)}</td>
    </tr>
  `;
}

function noCollections() {
  const server = new URL('..', location.href).href.replace(/\/$/, '');
  const python = [
    'from lynse import VectorDBClient',
    '',
    `client = VectorDBClient("${server}")`,
    'db = client.create_database("shop")',
    'items = db.require_collection("items", dim=3)',
    'items.add(ids=[1], vectors=[[0.1, 0.2, 0.3]], fields=[{"title": "first"}])',
  ];
  return emptyState(
    'No collections yet',
    html`
      <div class="stack">
        <p>Create one on the <a href=${link('requests')}>Requests page</a>.</p>
        <p>Or import a JSON Lines, CSV or NumPy file:</p>
        <pre>lynse import shop/items items.jsonl --url ${server}</pre>
        <p>Or use the Python client (<code>pip install lynsedb==0.9.0</code>):</p>
        <pre>${python.join('\n')}</pre>
      </div>
    `,
  );
}
