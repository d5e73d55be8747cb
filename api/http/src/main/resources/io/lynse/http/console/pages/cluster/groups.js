// The shard groups: a matrix of groups and nodes for equal nodes, and a list of members for a coordinator.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatCount, formatDuration, formatShort } from '../../lib/format.js';
import { badge } from '../../lib/states.js';
import { rebuild, switchover } from './operations.js';

/** @import { Cluster, Group, Layout, Member } from './model.js' */
/** @import { Operation, Perform } from './operations.js' */

/**
 * @param {Cluster} cluster
 * @param {Perform} perform
 */
export function groupTable(cluster, perform) {
  if (cluster.groups.length === 0) return nothing;
  return html`
    <section id="groups" class="card stack">
      <h2>Shard groups</h2>
      <div class="scroll">${cluster.layout === 'equal' ? matrix(cluster, perform) : memberList(cluster, perform)}</div>
    </section>
  `;
}

/**
 * @param {Cluster} cluster
 * @param {Perform} perform
 */
function matrix({ layout, nodes, groups }, perform) {
  const columns = nodes.filter((node) => node.roles.includes('ingest') || node.primaries + node.replicas > 0);
  /** @param {Group} group */
  const row = (group) => html`
    <tr data-group=${group.name}>
      <th scope="row">${groupName(group)}</th>
      ${columns.map((node) => html`<td>${group.members.filter((member) => member.node === node.id).map(tile)}</td>`)}
      <td class="actions">${actions(group, layout, perform)}</td>
    </tr>
  `;
  return html`
    <table class="matrix">
      <thead>
        <tr>
          <th>Group</th>
          ${columns.map(({ id }) => html`<th scope="col" class="host" title=${id}>${id}</th>`)}
          <th><span class="visually-hidden">Actions</span></th>
        </tr>
      </thead>
      <tbody>${groups.map(row)}</tbody>
    </table>
  `;
}

/** @param {Member} member */
function tile(member) {
  const { node, primary, state, tone, reason, lag } = member;
  const details = [member.uri, lag && `Lag: ${lagText(lag)}`, reason].filter(Boolean).join('\n');
  return html`
    <div class="tile ${tone}" title=${details} data-node=${node} data-state=${state}>
      ${state}
      ${primary && state !== 'primary' ? html`<small>primary</small>` : nothing}
      ${lag?.entries ? html`<small>lag ${formatShort(lag.entries)}</small>` : nothing}
    </div>
  `;
}

/**
 * @param {Cluster} cluster
 * @param {Perform} perform
 */
function memberList({ layout, groups }, perform) {
  /** @type {(group: Group, member: Member, first: boolean) => unknown} */
  const row = (group, member, first) => html`
    <tr data-node=${member.node} data-state=${member.state}>
      ${first ? html`<th scope="rowgroup" rowspan=${group.members.length}>${groupName(group)}</th>` : nothing}
      <td>${member.node}</td>
      <td>
        ${badge(member.state, member.tone)}
        ${member.primary && member.state !== 'primary' ? badge('primary') : nothing}
        ${member.reason ? html`<div class="muted reason">${member.reason}</div>` : nothing}
      </td>
      <td class="number">${member.lag ? lagText(member.lag) : '–'}</td>
      ${first ? html`<td class="actions" rowspan=${group.members.length}>${actions(group, layout, perform)}</td>` : nothing}
    </tr>
  `;
  return html`
    <table class="members">
      <thead>
        <tr>
          <th>Group</th>
          <th>Member</th>
          <th>State</th>
          <th class="number">Lag</th>
          <th><span class="visually-hidden">Actions</span></th>
        </tr>
      </thead>
      ${groups.map(
        (group) => html`<tbody data-group=${group.name}>${group.members.map((m, i) => row(group, m, i === 0))}</tbody>`,
      )}
    </table>
  `;
}

/** @param {Group} group */
function groupName({ name, epoch, serving, reason }) {
  return html`
    <span title="Epoch ${epoch}">${name}</span>
    ${serving ? nothing : html`<div title=${reason}>${badge('no primary', 'critical')}</div>`}
  `;
}

/**
 * @param {{entries: number, seconds: number}} lag
 * @returns {string}
 */
function lagText({ entries, seconds }) {
  const count = `${formatCount(entries)} ${entries === 1 ? 'entry' : 'entries'}`;
  return entries > 0 && seconds > 0 ? `${count}, ${formatDuration(seconds * 1000)}` : count;
}

/**
 * A `disabled` button would lose the focus, so an unavailable operation stays clickable and shows its obstacle.
 * @param {Group} group
 * @param {Layout} layout
 * @param {Perform} perform
 */
function actions(group, layout, perform) {
  if (group.members.length < 2) return nothing;
  /** @type {(label: string, operation: Operation) => unknown} */
  const button = (label, operation) => html`
    <button class="small" aria-label="${label} ${group.name}" aria-disabled=${operation.obstacle !== null}
      title=${operation.obstacle ?? nothing} @click=${() => perform(operation)}>${label}…</button>
  `;
  return html`${button('Switch over', switchover(group, layout))} ${button('Rebuild', rebuild(group))}`;
}
