// The table of storage quotas, with one row for each key that has any. These quotas hold across the cluster.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatCount, formatDuration } from '../../lib/format.js';
import { badge } from '../../lib/states.js';

/** @typedef {import('./usage-table.js').Usage} Usage */

const QUOTAS = [
  { name: 'stored_bytes', title: 'Stored', format: formatBytes },
  { name: 'max_collections', title: 'Collections', format: formatCount },
  { name: 'max_streams', title: 'Streams', format: formatCount },
];
const NEARLY_FULL = 0.9;

/** @param {Usage[]} usage */
export function storageTable(usage) {
  /** @type {Map<string, Usage[]>} */
  const byKey = new Map();
  for (const row of usage) {
    if (QUOTAS.some(({ name }) => name in row.quotas)) byKey.set(row.key, [...(byKey.get(row.key) ?? []), row]);
  }
  if (byKey.size === 0) return nothing;
  return html`
    <section id="storage-quotas" class="card scroll" aria-label="Storage quotas by key">
      <table>
        <thead><tr><th>Key</th>${[...QUOTAS.map(({ title }) => title), 'Measured'].map((title) => html`<th class="number">${title}</th>`)}</tr></thead>
        <tbody>${[...byKey].map(([key, rows]) => storageRow(key, rows))}</tbody>
      </table>
    </section>
    <p class="muted">Storage quotas hold across the cluster. A node measures the use when a key with such a quota writes.</p>
  `;
}

/**
 * @param {string} key
 * @param {Usage[]} rows one per node; each has a measurement of the whole cluster, so only the newest counts
 */
function storageRow(key, rows) {
  const newest = rows.toSorted((a, b) => age(a) - age(b))[0];

  /** @param {(typeof QUOTAS)[number]} quota */
  function cell({ name, format }) {
    const limit = newest.quotas[name];
    if (limit === undefined) return html`<td class="number muted">no quota</td>`;
    const used = newest.used?.[name];
    const refused = rows.reduce((sum, row) => sum + (row.refused[name] ?? 0), 0);
    const share = used === undefined ? 0 : used / limit;
    return html`
      <td class="number">
        ${refused > 0 ? badge(`${formatCount(refused)} refused`) : nothing}
        ${share >= 1 ? badge('full', 'critical') : share >= NEARLY_FULL ? badge('nearly full', 'warning') : nothing}
        ${format(used)} <span class="muted">of ${format(limit)}</span>
      </td>
    `;
  }

  const seconds = newest.used_age_seconds;
  return html`
    <tr>
      <td>${key}</td>
      ${QUOTAS.map(cell)}
      <td class="number">
        ${newest.used_is_estimate ? badge('estimate', 'warning') : nothing}
        ${seconds === undefined ? '–' : seconds === 0 ? 'now' : `${formatDuration(seconds * 1000)} ago`}
      </td>
    </tr>
  `;
}

/**
 * A node that has only counted the collections reports no age. It comes after the measurements, and before the others.
 * @param {Usage} row
 */
function age(row) {
  return row.used_age_seconds ?? Number.MAX_SAFE_INTEGER - (row.used ? 1 : 0);
}
