// The heading with the overall health, and the list of problems.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatCount, formatTime } from '../../lib/format.js';
import { badge } from '../../lib/states.js';
import { backup } from './operations.js';
import { reshard } from './resharding.js';

/** @import { ClusterSample } from './loaders.js' */
/** @import { Tone } from './model.js' */
/** @import { Perform } from './operations.js' */
/** @import { Health, Problem } from './responses.js' */

/** @type {Record<string, Tone>} */
const HEALTH_TONES = { healthy: 'good', degraded: 'warning', down: 'critical' };

const LAYOUT_NAMES = { standalone: 'Standalone node', coordinator: 'Coordinator', equal: 'Equal nodes' };

/**
 * @param {ClusterSample} cluster
 * @param {Health | null} health null if the current health is unknown
 * @param {number} loadedAt
 * @param {Perform} perform
 */
export function heading(cluster, health, loadedAt, perform) {
  const store = cluster.status.object_store;
  return html`
    <div class="row">
      <h1>Cluster</h1>
      <span id="health" class="grow" role="status">
        ${health ? badge(health.status, HEALTH_TONES[health.status]) : badge('unknown')}
      </span>
      ${cluster.groups.length > 1
        ? html`<button id="reshard" @click=${() => perform(reshard(cluster.groups.length))}>Reshard…</button>`
        : nothing}
      ${store ? html`<button id="backup" @click=${() => perform(backup(store.location))}>Back up…</button>` : nothing}
    </div>
    <div class="row muted">
      <ul id="summary" class="row">${facts(cluster).map((fact) => html`<li>${fact}</li>`)}</ul>
      <p id="updated">Updated ${formatTime(loadedAt)}</p>
    </div>
  `;
}

/**
 * @param {ClusterSample} cluster
 * @returns {string[]}
 */
function facts({ layout, nodes, groups, status }) {
  const up = nodes.filter((node) => node.state !== 'down').length;
  const serving = groups.filter((group) => group.serving).length;
  const members = [`Nodes up: ${up} of ${nodes.length}`, `Groups serving: ${serving} of ${groups.length}`];
  return [
    LAYOUT_NAMES[layout],
    ...(layout === 'standalone' ? [] : members),
    `Collections and streams: ${formatCount(status.index_count)}`,
    `Log events: ${formatCount(status.events.total)}`,
  ];
}

/** @param {Problem[]} problems */
export function problemList(problems) {
  if (problems.length === 0) return nothing;
  return html`<ul id="problems" class="stack" aria-label="Problems">${problems.map(problemItem)}</ul>`;
}

/**
 * The command belongs to the last step, so it stays collapsed if a safer step exists.
 * @param {Problem} problem
 */
function problemItem({ code, severity, subject, groups, cause, action, steps = [action], command }) {
  const [first, ...later] = steps;
  const commandLine = command ? html`<pre>${command}</pre>` : nothing;
  return html`
    <li class="notice problem ${severity}" data-code=${code}>
      <strong>${cause}</strong>
      <p class="first-step"><span class="muted">Next action:</span> ${first}</p>
      ${later.length === 0
        ? commandLine
        : html`<details><summary class="muted">Last resort</summary><p>${later.join(' ')}</p>${commandLine}</details>`}
      <p class="muted details">
        ${[severity, code, subject, groups.length > 0 && `affects ${groups.join(', ')}`].filter(Boolean).join(' · ')}
      </p>
    </li>
  `;
}
