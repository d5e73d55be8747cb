// Reshardings: the running ones, the suggested ones, and the commands that start, cancel and finish them.
import { html, nothing } from '../../vendor/lit-html.js';
import { hasRole } from '../../lib/access.js';
import { get, post } from '../../lib/api.js';
import { formatCount } from '../../lib/format.js';
import { badge } from '../../lib/states.js';

/** @import { Operation, Perform } from './operations.js' */
/** @import { Resharding, ReshardSuggestion, Status } from './responses.js' */

/**
 * Reads the progress, which only the leader knows.
 * @param {Status | undefined} status
 * @param {AbortSignal} signal
 * @returns {Promise<Resharding[]>}
 */
export async function loadProgress(status, signal) {
  // The role `monitor` may not call this route, and each refusal would add an audit record.
  return status?.reshardings?.length && hasRole('read') ? (await get('/cluster/reshard', {}, signal)).params.reshardings : [];
}

/**
 * @param {Status} status
 * @param {Resharding[]} fromLeader
 * @param {number} groups the number of shard groups in the cluster
 * @param {Perform} perform
 */
export function reshardingCard({ reshardings = [], reshard_suggestions: suggestions = [] }, fromLeader, groups, perform) {
  if (reshardings.length === 0 && suggestions.length === 0) return nothing;
  /** @param {Resharding} local */
  const withProgress = (local) =>
    fromLeader.find((other) => nameOf(other) === nameOf(local) && other.switched === local.switched) ?? local;
  return html`
    <section id="reshardings" class="card stack">
      <h2>Resharding</h2>
      <ul class="stack">
        ${reshardings.map((local) => runningItem(withProgress(local), perform))}
        ${suggestions.map((suggestion) => suggestionItem(suggestion, groups, perform))}
      </ul>
    </section>
  `;
}

/**
 * @param {Resharding} resharding
 * @param {Perform} perform
 */
function runningItem(resharding, perform) {
  const { stage, switched, rows_done: done, rows_total: total, last_error: error } = resharding;
  const label = `${nameOf(resharding)} from ${resharding.from_shards} to ${shards(resharding.to_shards)}`;
  const counted = stage === 'copying' && done !== null && total !== null && total > 0;
  const button = switched
    ? html`<button class="small" @click=${() => perform(finish(resharding))}>Finish…</button>`
    : html`<button class="small" @click=${() => perform(cancel(resharding))}>Cancel…</button>`;
  return html`
    <li>
      <div class="row">
        <span class="grow message">${label}</span>
        ${counted ? html`<span class="muted">${formatCount(done)} of ${formatCount(total)} rows</span>` : nothing}
        ${badge(stage.replaceAll('_', ' '), switched ? 'good' : 'info')}
        ${stage === 'cancelling' ? nothing : button}
      </div>
      ${counted ? html`<progress aria-label=${label} value=${done / total}></progress>` : nothing}
      ${error ? html`<p class="notice warning message">Retrying after: ${error}</p>` : nothing}
    </li>
  `;
}

/**
 * @param {ReshardSuggestion} suggestion
 * @param {number} groups
 * @param {Perform} perform
 */
function suggestionItem(suggestion, groups, perform) {
  const name = nameOf(suggestion);
  return html`
    <li class="row">
      <span class="grow message">
        ${name} has ${formatCount(suggestion.rows)} rows in ${shards(suggestion.from_shards)}, and would gain capacity
        from ${suggestion.to_shards}.
      </span>
      <button class="small" @click=${() => perform(reshard(groups, name, suggestion.to_shards))}>Reshard…</button>
    </li>
  `;
}

/**
 * @param {number} groups the number of shard groups in the cluster
 * @param {string} [collection] the initial DATABASE/COLLECTION
 * @param {number} [count] the initial number of shards
 * @returns {Operation}
 */
export function reshard(groups, collection = '', count) {
  return {
    name: 'Resharding',
    obstacle: groups > 1 ? null : 'It needs a cluster with more than one shard group.',
    confirmation: {
      title: 'Reshard a collection?',
      body: html`
        <p>
          Every row is copied to the new shards, so the collection takes additional disk space and memory until the old
          shards are dropped. Reads and writes continue, and pause briefly at the switch. More shards add capacity for
          rows, writes and exact scans, but little HNSW throughput.
        </p>
        <label class="field">
          Collection
          <input name="collection" required autocomplete="off" placeholder="database/collection" value=${collection}
            pattern="[^\\/]+\\/[^\\/]+" title="Use the form database/collection.">
        </label>
        <label class="field">
          Shards (1 to ${groups})
          <input name="shards" type="number" required min="1" max=${groups} value=${count ?? ''}>
        </label>
        <label><input name="force" type="checkbox"> Start without the check of disk space and memory</label>
      `,
      action: 'Reshard',
    },
    async run(form) {
      const [database_name, collection_name] = String(form.get('collection')).split('/');
      const body = { database_name, collection_name, shards: Number(form.get('shards')), force: form.has('force') };
      const plan = (await post('/cluster/reshard', body)).params;
      return plan.switched
        ? `${nameOf(plan)} already has ${shards(plan.to_shards)}.`
        : `The resharding of ${nameOf(plan)} has started.`;
    },
  };
}

/**
 * @param {Resharding} resharding
 * @returns {Operation}
 */
function cancel(resharding) {
  const name = nameOf(resharding);
  return {
    name: `Cancellation of the resharding of ${name}`,
    obstacle: null,
    confirmation: {
      title: `Stop resharding ${name}?`,
      body: html`<p>The copy is dropped, and the collection keeps its ${shards(resharding.from_shards)}.</p>`,
      action: 'Stop resharding',
      danger: true,
    },
    run: () => end('cancel', resharding, `The resharding of ${name} is cancelled.`),
  };
}

/**
 * @param {Resharding} resharding
 * @returns {Operation}
 */
function finish(resharding) {
  const name = nameOf(resharding);
  return {
    name: `End of the resharding of ${name}`,
    obstacle: null,
    confirmation: {
      title: `Drop the old shards of ${name}?`,
      body: html`<p>The new shards serve the collection. The old ones are dropped without waiting for the grace period.</p>`,
      action: 'Drop old shards',
    },
    run: () => end('finish', resharding, `The old shards of ${name} are dropped as soon as no restore needs them.`),
  };
}

/**
 * @param {string} command
 * @param {Resharding} resharding
 * @param {string} result
 * @returns {Promise<string>}
 */
async function end(command, { database_name, collection_name }, result) {
  const { params } = await post(`/cluster/reshard/${command}`, { database_name, collection_name });
  return params.changed ? result : `${nameOf(params)} is not being resharded, and has ${shards(params.shards)}.`;
}

/**
 * @param {{database_name: string, collection_name: string}} entry
 * @returns {string}
 */
function nameOf(entry) {
  return `${entry.database_name}/${entry.collection_name}`;
}

/**
 * @param {number} count
 * @returns {string}
 */
function shards(count) {
  return count === 1 ? '1 shard' : `${count} shards`;
}
