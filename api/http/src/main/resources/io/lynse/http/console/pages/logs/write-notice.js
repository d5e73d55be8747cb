import { html, nothing } from '../../vendor/lit-html.js';
import { link } from '../../lib/route.js';
import { withoutWrite } from './pipeline.js';
import { toParams } from './url-state.js';

/**
 * Returns what the page shows instead of running a query that changes stored data. A link, a reload or the back button
 * can bring such a query to the page, and the server refuses it from any browser.
 * @param {import('./requests.js').Search} search
 */
export function writeNotice({ query, range }) {
  const preview = withoutWrite(query);
  return html`
    <div id="write-notice" class="notice warning stack" role="alert">
      <strong>This query changes stored data, so the console does not run it.</strong>
      <p>Run <code>delete</code> with <code>lynse delete-events</code>, and other commands with <code>lynse query</code>.</p>
      ${preview === null ? nothing : html`<a href=${link('logs', toParams({ query: preview, range, view: 'auto', columns: undefined, wrap: true }))}>Show the rows that it selects</a>`}
    </div>
  `;
}
