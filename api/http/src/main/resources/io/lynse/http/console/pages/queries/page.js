// The Queries page: the running queries of the cluster, and their cancellation.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { ApiError, get, send } from '../../lib/api.js';
import { showDialog } from '../../lib/dialog.js';
import { formatTime } from '../../lib/format.js';
import { poll } from '../../lib/poll.js';
import { emptyState, errorState, loadingState } from '../../lib/states.js';
import { queryTable } from './query-table.js';

/** @typedef {import('./query-table.js').Query} Query */
/** @typedef {{queries: Query[], unreachable_nodes: string[]}} QueryList */

const PATH = '/api/v1/cluster/queries';
const REFRESH_MILLIS = 2000;

/**
 * @param {HTMLElement} root
 * @param {import('../../lib/route.js').Route} route
 */
export function mount(root, route) {
  /** @type {QueryList | undefined} */
  let list;
  let listTime = 0;
  /** @type {unknown} */
  let loadError;
  /** @type {unknown} the result of the latest cancellation */
  let outcome = nothing;
  /** @type {string | undefined} the id of the query whose whole text is shown */
  let expanded;
  let latestRequest = 0;

  async function refresh() {
    // Each denied request would add an audit record, or ask for a key again.
    if (loadError instanceof ApiError && [401, 403].includes(loadError.status)) return;
    const request = ++latestRequest;
    try {
      const response = await get(PATH, {}, route.signal);
      if (request !== latestRequest) return;
      list = response.data;
      listTime = Date.now();
      loadError = undefined;
    } catch (error) {
      loadError = error;
    }
    draw();
  }

  /** @param {Query} query */
  async function cancel({ id, key, node, route: path, query }) {
    const body = html`
      <p>The key <strong>${key}</strong> sent it to <code>${path}</code> on ${node}. Its client will receive an error.</p>
      ${query ? html`<pre class="query-excerpt">${query}</pre>` : nothing}
    `;
    if (!(await showDialog({ title: `Cancel ${id}?`, body, action: 'Cancel query', dismiss: 'Keep running', danger: true }))) return;
    try {
      await send(`${PATH}/${encodeURIComponent(id)}`, { method: 'DELETE' });
      outcome = html`<div class="notice good" role="status">Cancelled ${id}.</div>`;
    } catch (error) {
      const ended = error instanceof ApiError && error.status === 404;
      outcome = ended ? html`<div class="notice info" role="status">${id} has already ended.</div>` : errorState(error);
    }
    draw();
    await refresh();
  }

  /** @param {Query} query */
  function toggle({ id }) {
    expanded = expanded === id ? undefined : id;
    draw();
  }

  /** @param {QueryList} shown */
  function content({ queries, unreachable_nodes: unreachable }) {
    const warning = html`
      <div class="notice warning" role="alert">
        The list is incomplete. These nodes are unreachable, or run release 0.3.0 or older: ${unreachable.join(', ')}.
      </div>
    `;
    const empty = emptyState(
      unreachable.length > 0 ? 'No running queries on the other nodes' : 'No running queries',
      'Log queries, vector searches and live tails of every API appear here while they run. Only an admin key without limits sees those of other keys.',
    );
    return html`
      ${unreachable.length > 0 ? warning : nothing}
      <section class="card" aria-label="Running queries">
        ${queries.length > 0 ? queryTable(queries, { expanded, onToggle: toggle, onCancel: cancel }) : empty}
      </section>
    `;
  }

  function draw() {
    // The outcome comes last, so that it does not move the buttons of the table.
    render(
      html`
        <div class="row">
          <h1 class="grow">Queries</h1>
          ${list ? html`<span class="muted">As of ${formatTime(listTime)}</span>` : nothing}
        </div>
        ${loadError ? errorState(loadError, refresh) : nothing}
        ${list ? content(list) : nothing}
        ${list || loadError ? nothing : loadingState()}
        <div class="outcome">${outcome}</div>
      `,
      root,
    );
  }

  draw();
  poll(refresh, REFRESH_MILLIS, route.signal);
}
