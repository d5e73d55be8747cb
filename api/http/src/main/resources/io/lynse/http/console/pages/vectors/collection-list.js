// The table of all collections.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { link } from '../../lib/route.js';
import { emptyState } from '../../lib/states.js';
import { distribution, indexState } from './collection-facts.js';
import { qualifiedName } from './query.js';

/** @typedef {import('./collection-facts.js').Collection} Collection */

/**
 * @param {Collection[]} collections
 * @param {string} filter
 * @param {(filter: string) => void} setFilter
 */
export function collectionList(collections, filter, setFilter) {
  if (collections.length === 0) return html`<section class="card">${noCollections()}</section>`;
  const shown = collections.filter((collection) => matches(collection, filter));
  /** @param {{target: HTMLInputElement}} event */
  const edit = ({ target }) => setFilter(target.value);
  return html`
    <section class="card stack" aria-label="Collections">
      <div class="row">
        <input id="collection-filter" type="search" autocomplete="off" aria-label="Filter collections"
          placeholder="Filter by name or index" .value=${filter} @input=${edit}>
        <span id="collection-count" class="muted" role="status">${shown.length} of ${collections.length}</span>
      </div>
      ${shown.length > 0 ? table(shown) : emptyState('No collection matches the filter')}
    </section>
  `;
}

/**
 * @param {Collection} collection
 * @param {string} filter
 * @returns {boolean} whether the name, description or index contains every word of the filter
 */
function matches(collection, filter) {
  const { description, index_mode: mode, index_state: state } = collection;
  const text = [qualifiedName(collection), description, mode, state].join(' ').toLowerCase();
  return filter.toLowerCase().split(/\s+/).every((word) => text.includes(word));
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
        <p>Import a JSON Lines, CSV or NumPy file:</p>
        <pre>lynse import shop/items items.jsonl --url ${server}</pre>
        <p>Or use the Python client (<code>pip install lynsedb==0.9.0</code>):</p>
        <pre>${python.join('\n')}</pre>
      </div>
    `,
  );
}
