// The operator commands: the confirmation that each one shows, and the requests that it sends.
import { html, nothing } from '../../vendor/lit-html.js';
import { post } from '../../lib/api.js';
import { formatBytes } from '../../lib/format.js';
import { rebuildTargets, switchoverTargets } from './model.js';

/** @import { ClusterNode, Group, Layout, Member } from './model.js' */
/** @import { BackupJob } from './responses.js' */

/**
 * @typedef {object} Operation
 * @property {string} name a noun phrase, such as "Switchover of g01"
 * @property {string | null} obstacle the reason why the operation is not possible at the moment
 * @property {{title: string, body: unknown, action: string, danger?: boolean}} confirmation
 * @property {(form: FormData, signal: AbortSignal) => Promise<string>} run returns a sentence with the result
 */

/** @typedef {(operation: Operation) => unknown} Perform */

const BACKUP_POLL_MILLIS = 500;

/**
 * @param {Group} group
 * @param {Layout} layout
 * @returns {Operation}
 */
export function switchover(group, layout) {
  const targets = switchoverTargets(group);
  return {
    name: `Switchover of ${group.name}`,
    obstacle: targets.length > 0 ? null : 'The group has no replica that is reachable and in sync.',
    confirmation: {
      title: `Switch over ${group.name}?`,
      body: html`
        <p>
          Writes to ${group.name} pause briefly while the replica becomes the primary. No acknowledged write is lost.
          The current primary, ${group.members[0]?.node}, becomes a replica.
        </p>
        ${layout === 'equal' ? html`<p>The cluster may later move primaries again to balance them.</p>` : nothing}
        ${memberChoice('New primary', targets)}
      `,
      action: 'Switch over',
    },
    async run(form) {
      const { primary } = (await post('/cluster/switchover', { group: group.name, to: form.get('member') })).params;
      return `${nodeOf(group, primary)} is the primary of ${group.name}.`;
    },
  };
}

/**
 * @param {Group} group
 * @returns {Operation}
 */
export function rebuild(group) {
  const targets = rebuildTargets(group);
  return {
    name: `Rebuild in ${group.name}`,
    obstacle: targets.length > 0 ? null : 'A rebuild needs a working primary and a reachable replica.',
    confirmation: {
      title: `Rebuild a replica of ${group.name}?`,
      body: html`
        <p>
          The replica's data is replaced with a snapshot of the primary. The replica leaves the in-sync set until it has
          caught up, so the group tolerates one failure fewer during that time.
        </p>
        ${memberChoice('Replica', targets)}
      `,
      action: 'Rebuild',
      danger: true,
    },
    async run(form) {
      const uri = String(form.get('member'));
      await post('/cluster/rebuild', { group: group.name, uri });
      return `The rebuild of ${group.name} on ${nodeOf(group, uri)} has started.`;
    },
  };
}

/**
 * @param {ClusterNode} node
 * @returns {Operation}
 */
export function drain(node) {
  return {
    name: `Drain of ${node.id}`,
    obstacle: null,
    confirmation: {
      title: `Drain ${node.id}?`,
      body: html`
        <p>
          Every primary and replica on ${node.id} (${node.primaries + node.replicas} in total) is copied to another node
          and then deleted from ${node.id}. The copies use disk and network capacity. Reads and writes continue.
        </p>
      `,
      action: 'Drain',
      danger: true,
    },
    async run() {
      const { members } = (await post('/cluster/drain', { node: node.id })).params;
      return `The drain of ${node.id} has started. Members left to move: ${members}.`;
    },
  };
}

/**
 * @param {ClusterNode} node
 * @returns {Operation}
 */
export function cancelDrain(node) {
  return {
    name: `Cancellation of the drain of ${node.id}`,
    obstacle: null,
    confirmation: {
      title: `Stop draining ${node.id}?`,
      body: html`<p>The cluster can place replicas on ${node.id} again, and copies data to it to restore the balance.</p>`,
      action: 'Stop draining',
    },
    async run() {
      await post('/cluster/drain', { node: node.id, cancel: true });
      return `The drain of ${node.id} is cancelled.`;
    },
  };
}

/**
 * @param {string} location the object store
 * @returns {Operation}
 */
export function backup(location) {
  return {
    name: 'Backup',
    obstacle: null,
    confirmation: {
      title: 'Create a backup?',
      body: html`
        <p>
          All data is checkpointed and uploaded to <code>${location}</code>. Reads and writes continue. The backup
          occupies storage until you delete it.
        </p>
        <label class="field">
          Name (optional)
          <input name="name" autocomplete="off" maxlength="100" placeholder="The current time"
            pattern="[A-Za-z0-9][A-Za-z0-9._\\-]*"
            title="Use letters, digits, dots, hyphens and underscores. Start with a letter or a digit.">
        </label>
      `,
      action: 'Create backup',
    },
    async run(form, signal) {
      const name = form.get('name');
      /** @type {BackupJob} */
      let job = (await post('/cluster/backup/create', name ? { name } : {})).params;
      while (job.state === 'running') {
        await new Promise((resolve) => setTimeout(resolve, BACKUP_POLL_MILLIS));
        job = (await post('/cluster/backup/progress', { job: job.job }, signal)).params;
      }
      if (job.state !== 'done') throw new Error(job.error);
      return `The backup ${job.result?.name} is complete (${formatBytes(job.result?.bytes)}).`;
    },
  };
}

/**
 * @param {string} label
 * @param {Member[]} members
 */
function memberChoice(label, members) {
  return html`
    <label class="field">
      ${label}
      <select name="member">
        ${members.map(({ uri, node, state }) => html`<option value=${uri}>${node} (${state})</option>`)}
      </select>
    </label>
  `;
}

/**
 * @param {Group} group
 * @param {string} uri
 * @returns {string}
 */
function nodeOf(group, uri) {
  return group.members.find((member) => member.uri === uri)?.node ?? uri;
}
