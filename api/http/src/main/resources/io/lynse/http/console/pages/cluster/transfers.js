// Data in transit: replicas that move between nodes, and uploads to the object store.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatBytes, formatCount, formatDuration } from '../../lib/format.js';
import { badge, emptyState } from '../../lib/states.js';

/** @import { Move } from './model.js' */
/** @import { GroupUploads, ObjectStore, Status } from './responses.js' */

/** @param {Move[]} moves */
export function moveList(moves) {
  if (moves.length === 0) return nothing;
  return html`
    <section id="moves" class="card stack">
      <h2>Moves in progress</h2>
      <ul class="columns">${moves.map(moveItem)}</ul>
    </section>
  `;
}

/** @param {Move} move the size is unknown unless a checkpoint is being copied */
function moveItem(move) {
  const { done, total } = move;
  const label = moveLabel(move);
  return html`
    <li>
      <div class="row">
        <span class="grow">${label}</span>
        <span class="muted">${total > 0 ? `${formatBytes(done)} of ${formatBytes(total)}` : 'in progress'}</span>
      </div>
      ${total > 0 ? html`<progress aria-label=${label} value=${done / total}></progress>` : nothing}
    </li>
  `;
}

/** @param {Move} move only equal nodes report the kind */
function moveLabel({ group, to, kind }) {
  if (kind === 'move') return `Moving ${group} to ${to}`;
  if (kind === 'add') return `Adding a replica of ${group} on ${to}`;
  return kind === 'catch_up' ? `${group} is catching up on ${to}` : `${group} to ${to}`;
}

/** @param {Status} status */
export function uploadCard({ object_store: store, pending_uploads: pending }) {
  const hint = html`
    Uploads and backups need an S3 bucket or a directory, such as <code>--storage-object-store-dir</code>.
  `;
  return html`
    <section id="uploads" class="card stack">
      <h2>Uploads</h2>
      ${store ? uploadDetails(store, pending) : emptyState('No object store is configured.', hint)}
    </section>
  `;
}

/**
 * @param {ObjectStore} store
 * @param {number} pending
 */
function uploadDetails(store, pending) {
  return html`
    <dl>
      <dt>Object store</dt>
      <dd><code>${store.location}</code></dd>
      <dt>Pending uploads</dt>
      <dd>${formatCount(pending)}</dd>
      <dt>Restore point</dt>
      <dd>${restorePoint(store.restore_point_age_seconds)}</dd>
    </dl>
    ${store.last_error ? html`<p class="notice warning">${store.last_error}</p>` : nothing}
    ${store.groups.length > 1 ? uploadsByGroup(store.groups) : nothing}
  `;
}

/** @param {GroupUploads[]} groups */
function uploadsByGroup(groups) {
  /** @param {GroupUploads} uploads */
  const row = (uploads) => html`
    <tr>
      <th scope="row">${uploads.group} ${uploads.last_error ? badge('failing', 'warning') : nothing}</th>
      <td class="number">${formatCount(uploads.pending_uploads)}</td>
      <td class="number">${restorePoint(uploads.restore_point_age_seconds)}</td>
    </tr>
  `;
  return html`
    <details>
      <summary>By shard group</summary>
      <table>
        <thead>
          <tr><th>Group</th><th class="number">Pending</th><th class="number">Restore point</th></tr>
        </thead>
        <tbody>${groups.map(row)}</tbody>
      </table>
    </details>
  `;
}

/**
 * @param {number | null} ageSeconds
 * @returns {string}
 */
function restorePoint(ageSeconds) {
  if (ageSeconds === null) return 'unknown';
  return ageSeconds === 0 ? 'up to date' : `${formatDuration(ageSeconds * 1000)} old`;
}
