// The cluster events that the server has observed, newest first.
import { html } from '../../vendor/lit-html.js';
import { formatTime } from '../../lib/format.js';
import { badge, emptyState } from '../../lib/states.js';

/** @import { ClusterEvent, History } from './responses.js' */

/** @param {History} history */
export function timeline({ events, since, observer }) {
  const scope = `Observed by ${observer} since ${formatTime(since)}.`;
  if (events.length === 0) return emptyState('No events.', scope);
  return html`
    <ol tabindex="0" aria-label="Cluster events">${events.toReversed().map(eventItem)}</ol>
    <p class="muted details">${scope}</p>
  `;
}

/** @param {ClusterEvent} event */
function eventItem({ time, type, severity, message }) {
  const tone = severity === 'critical' || severity === 'warning' ? severity : 'neutral';
  return html`
    <li data-type=${type}>
      <time class="muted nowrap" datetime=${time}>${formatTime(time)}</time>
      <span>${badge(type.replaceAll('_', ' '), tone)}</span>
      <span class="message">${message}</span>
    </li>
  `;
}
