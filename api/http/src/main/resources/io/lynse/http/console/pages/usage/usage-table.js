// The table of usage, with one row for each key and node.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatCount, formatShort } from '../../lib/format.js';
import { badge } from '../../lib/states.js';

/**
 * @typedef {object} Usage
 * @property {string} key
 * @property {string} node
 * @property {number} requests
 * @property {number} ingest_bytes
 * @property {number} active_queries
 * @property {Record<string, number>} quotas
 * @property {Record<string, number>} refused
 * @property {Record<string, number>} [used] the use of the storage quotas
 * @property {number} [used_age_seconds]
 * @property {boolean} [used_is_estimate]
 */

/** @typedef {{usage: Usage[], unreachable_nodes: string[], time: number}} Sample */

const COLUMNS = ['Requests per second', 'Ingest per second', 'Running queries', 'Total requests', 'Total ingest'];

/**
 * @param {Sample} latest
 * @param {Sample} earlier the start of the interval of the rates
 */
export function usageTable(latest, earlier) {
  const id = (/** @type {Usage} */ { key, node }) => `${key} ${node}`;
  const before = new Map(earlier.usage.map((row) => [id(row), row]));
  const seconds = (latest.time - earlier.time) / 1000;
  return html`
    <table>
      <thead><tr><th>Key</th><th>Node</th>${COLUMNS.map((title) => html`<th class="number">${title}</th>`)}</tr></thead>
      <tbody>${latest.usage.map((row) => usageRow(row, before.get(id(row)), seconds))}</tbody>
    </table>
  `;
}

/**
 * @param {Usage} row
 * @param {Usage | undefined} before
 * @param {number} seconds
 */
function usageRow(row, before, seconds) {
  // A counter that has decreased belongs to a restarted node, whose rate is unknown.
  const rate = (/** @type {'requests' | 'ingest_bytes'} */ name) =>
    before && seconds > 0 && row[name] >= before[name] ? (row[name] - before[name]) / seconds : undefined;

  /**
   * @param {string} quota
   * @param {number | undefined} value
   * @param {(value: number | undefined) => string} format
   */
  function load(quota, value, format) {
    const refused = row.refused[quota];
    const tone = before && refused > before.refused[quota] ? 'warning' : 'neutral';
    return html`
      <td class="number">
        ${refused > 0 ? badge(`${formatCount(refused)} refused`, tone) : nothing} ${format(value)}
        ${quota in row.quotas ? html`<span class="muted">of ${format(row.quotas[quota])}</span>` : nothing}
      </td>
    `;
  }

  return html`
    <tr>
      <td>${row.key}</td>
      <td>${row.node}</td>
      ${load('requests_per_second', rate('requests'), formatShort)}
      ${load('ingest_bytes_per_second', rate('ingest_bytes'), formatBytes)}
      ${load('concurrent_queries', row.active_queries, formatCount)}
      <td class="number">${formatCount(row.requests)}</td>
      <td class="number">${formatBytes(row.ingest_bytes)}</td>
    </tr>
  `;
}
