// The table of running queries.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatDuration } from '../../lib/format.js';
import { badge } from '../../lib/states.js';

/**
 * @typedef {object} Query
 * @property {string} id
 * @property {string} node
 * @property {string} state
 * @property {number} age_ms
 * @property {number} memory_bytes
 * @property {string} key
 * @property {string} address
 * @property {string} route
 * @property {string} [database]
 * @property {string} [collection]
 * @property {string} [query] the text, or the filter of a search
 */

/**
 * @typedef {object} Controls
 * @property {string | undefined} expanded the id of the query whose whole text is shown
 * @property {(query: Query) => unknown} onToggle
 * @property {(query: Query) => unknown} onCancel
 */

/** @type {Record<string, 'info' | 'warning' | 'neutral'>} */
const TONES = { running: 'info', waiting: 'warning', cancelled: 'neutral' };

/**
 * @param {Query[]} queries
 * @param {Controls} controls
 */
export function queryTable(queries, controls) {
  return html`
    <table>
      <thead>
        <tr>
          <th>Query</th><th class="name">Key</th><th class="name">Node</th><th class="short">State</th>
          <th class="short number">Age</th><th class="short number">Memory</th>
          <th class="short"><span class="visually-hidden">Action</span></th>
        </tr>
      </thead>
      <tbody>${queries.map((query) => queryRow(query, controls))}</tbody>
    </table>
  `;
}

/**
 * @param {Query} query
 * @param {Controls} controls
 */
function queryRow(query, { expanded, onToggle, onCancel }) {
  const target = [query.database, query.collection].filter(Boolean).join('/');
  const text = html`
    <button class="text mono" aria-expanded=${query.id === expanded} @click=${() => onToggle(query)}><span>${query.query}</span></button>
  `;
  return html`
    <tr>
      <td class="description">
        ${query.query ? text : nothing}
        <div class="row muted"><span>${query.route}</span>${target ? html`<strong>${target}</strong>` : nothing}<span class="mono">${query.id}</span></div>
      </td>
      <td>${query.key}<div class="muted">${query.address}</div></td>
      <td>${query.node}</td>
      <td>${badge(query.state, TONES[query.state])}</td>
      <td class="number">${formatDuration(query.age_ms)}</td>
      <td class="number">${formatBytes(query.memory_bytes)}</td>
      <td class="action">
        <button class="small" aria-label="Cancel ${query.id}" ?disabled=${query.state === 'cancelled'} @click=${() => onCancel(query)}>Cancel</button>
      </td>
    </tr>
  `;
}
