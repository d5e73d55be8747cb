// The table of a rule's alerts, or of the matches of a test.
import { html, nothing } from '../../vendor/lit-html.js';
import { formatTime } from '../../lib/format.js';
import { badge } from '../../lib/states.js';

/**
 * @typedef {object} Alert
 * @property {Record<string, string>} labels
 * @property {Record<string, string>} annotations
 * @property {string} value
 * @property {string} [state] absent in a test
 * @property {string} [since] absent in a test
 */

/** @type {Record<string, 'good' | 'warning' | 'critical'>} */
const TONES = { ok: 'good', pending: 'warning', firing: 'critical', failed: 'critical' };

/** @param {string} state of a rule or an alert */
export function stateBadge(state) {
  return badge(state, TONES[state]);
}

/** @param {Alert[]} alerts */
export function alertTable(alerts) {
  if (alerts.length === 0) return nothing;
  return html`
    <div class="scroll">
      <table>
        <thead>
          <tr>
            <th class="short">State</th><th>Labels</th><th class="short">Value</th><th>Annotations</th>
            ${alerts[0].since ? html`<th class="time">Since</th>` : nothing}
          </tr>
        </thead>
        <tbody>${alerts.map(alertRow)}</tbody>
      </table>
    </div>
  `;
}

/** @param {Alert} alert */
function alertRow({ labels, annotations, value, state = 'matches', since }) {
  const shown = Object.entries(labels).filter(([name]) => name !== 'alertname');
  return html`
    <tr>
      <td>${stateBadge(state)}</td>
      <td>${shown.map(([name, text]) => html`<code>${name}=${text}</code> `)}</td>
      <td>${value}</td>
      <td>${Object.entries(annotations).map(([name, text]) => html`<div><span class="muted">${name}:</span> ${text}</div>`)}</td>
      ${since ? html`<td class="nowrap">${formatTime(since)}</td>` : nothing}
    </tr>
  `;
}
