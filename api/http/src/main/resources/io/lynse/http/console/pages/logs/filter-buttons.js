import { html } from '../../vendor/lit-html.js';
import { stripAnsi } from './ansi.js';

/** @typedef {(filter: import('./pipeline.js').Filter) => void} OnFilter */

/**
 * Returns a button that keeps the events with a value, and a button that excludes them.
 * @param {string} field
 * @param {string} value
 * @param {OnFilter} onFilter
 */
export function filterButtons(field, value, onFilter) {
  const text = stripAnsi(value);
  const label = `${field} = ${text.slice(0, 100)}`;
  return html`
    <button class="quiet small value" title="Filter by ${label}" aria-label="Filter by ${label}"
      @click=${() => onFilter({ field, value, exclude: false })}>${text || html`<i>empty</i>`}</button>
    <button class="quiet small exclude" title="Exclude ${label}" aria-label="Exclude ${label}"
      @click=${() => onFilter({ field, value, exclude: true })}>≠</button>
  `;
}
