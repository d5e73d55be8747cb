import { html } from '../../vendor/lit-html.js';

/** @typedef {(filter: import('./pipeline.js').Filter) => void} OnFilter */

/**
 * Returns a button that keeps the events with a value, and a button that excludes them.
 * @param {string} field
 * @param {string} value
 * @param {OnFilter} onFilter
 */
export function filterButtons(field, value, onFilter) {
  const label = `${field} = ${value.slice(0, 100)}`;
  return html`
    <button class="quiet small value" title="Filter by ${label}" aria-label="Filter by ${label}"
      @click=${() => onFilter({ field, value, exclude: false })}>${value || html`<i>empty</i>`}</button>
    <button class="quiet small exclude" title="Exclude ${label}" aria-label="Exclude ${label}"
      @click=${() => onFilter({ field, value, exclude: true })}>≠</button>
  `;
}
