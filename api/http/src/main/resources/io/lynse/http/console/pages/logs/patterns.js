import { html } from '../../vendor/lit-html.js';
import { formatCount } from '../../lib/format.js';
import { stripAnsi } from './ansi.js';
import { cellText, fieldText } from './rows.js';

/** The server writes these for a variable token, and for a header of any length. LogQL has `<_>` for both. */
const WILDCARD = /(<\*\*?>|<_>)/;
const EXAMPLE_CHARS_MAX = 300;

/**
 * Returns the result of `patterns` as a table, in which each pattern is a button.
 * @param {import('./rows.js').Row[]} rows
 * @param {(pattern: string) => void} onSelect
 */
export function patternTable(rows, onSelect) {
  /** @param {import('./rows.js').Row} row */
  const line = (row) => {
    const pattern = fieldText(row, 'pattern');
    const parts = stripAnsi(pattern).split(WILDCARD).map((part, i) => (i % 2 === 0 ? part : html`<span class="wildcard">${part}</span>`));
    return html`
      <tr>
        <td class="number">${formatCount(Number(row.count))}</td>
        <td class="number">${Number(row.percent).toFixed(1)}%</td>
        <td>
          <button class="quiet pattern mono" title="Show the events of this pattern" @click=${() => onSelect(pattern)}>${parts}</button>
          <div class="muted mono truncate">${cellText(row, 'example').slice(0, EXAMPLE_CHARS_MAX)}</div>
        </td>
      </tr>
    `;
  };
  return html`
    <table class="patterns">
      <thead><tr><th class="number">Events</th><th class="number">Share</th><th>Pattern and example</th></tr></thead>
      <tbody>${rows.map(line)}</tbody>
    </table>
  `;
}
