// The Usage page: the load of each API key on each node beside its quotas, and the largest streams and collections.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { ApiError, get } from '../../lib/api.js';
import { formatTime } from '../../lib/format.js';
import { poll } from '../../lib/poll.js';
import { errorState, loadingState } from '../../lib/states.js';
import { LargestList } from './largest.js';
import { storageTable } from './storage-table.js';
import { usageTable } from './usage-table.js';

/** @typedef {import('./usage-table.js').Sample} Sample */

const REFRESH_MILLIS = 2000;
/** The sizes cost the server a pass over all streams and collections. */
const SIZES_REFRESH_MILLIS = 30_000;
const FILTER_DELAY_MILLIS = 300;
/** The rates cover about 10 seconds. */
const SAMPLES_MAX = 6;

/**
 * @param {HTMLElement} root
 * @param {import('../../lib/route.js').Route} route
 */
export function mount(root, route) {
  /** @type {Sample[]} oldest first */
  let samples = [];
  /** @type {unknown} */
  let loadError;
  const lists = LargestList.permitted();
  let filter = '';
  let filterTimer = 0;

  async function refresh() {
    // Each denied request would add an audit record, or ask for a key again.
    if (loadError instanceof ApiError && [401, 403].includes(loadError.status)) return;
    try {
      const { data } = await get('/api/v1/cluster/usage', {}, route.signal);
      samples = [...samples, { ...data, time: Date.now() }].slice(-SAMPLES_MAX);
      loadError = undefined;
    } catch (error) {
      loadError = error;
    }
    draw();
  }

  function refreshSizes() {
    return Promise.all(lists.map((list) => list.refresh(filter, route.signal).then(draw)));
  }

  /** @param {InputEvent} event */
  function changeFilter(event) {
    filter = /** @type {HTMLInputElement} */ (event.target).value;
    clearTimeout(filterTimer);
    filterTimer = setTimeout(refreshSizes, FILTER_DELAY_MILLIS);
  }

  function sizes() {
    return html`
      <div class="row">
        <input id="size-filter" type="search" aria-label="Filter streams and collections" placeholder="Filter by name" @input=${changeFilter}>
        <span class="muted">Sizes count one copy, without replicas.</span>
      </div>
      <div class="columns">${lists.map((list) => list.view(refreshSizes))}</div>
    `;
  }

  /** @param {Sample} latest */
  function content(latest) {
    const warning = html`
      <div class="notice warning" role="alert">
        The table is incomplete. These nodes are unreachable, or run release 0.4.0 or older: ${latest.unreachable_nodes.join(', ')}.
      </div>
    `;
    return html`
      ${latest.unreachable_nodes.length > 0 ? warning : nothing}
      ${storageTable(latest.usage)}
      <section class="card scroll" aria-label="Usage by key">${usageTable(latest, samples[0])}</section>
      <p class="muted">These quotas hold per node, and are shown as of the key's latest request. Totals and refusals count from the start of the node.</p>
    `;
  }

  function draw() {
    const latest = samples.at(-1);
    render(
      html`
        <div class="row">
          <h1 class="grow">Usage</h1>
          ${latest ? html`<span class="muted">As of ${formatTime(latest.time)}</span>` : nothing}
        </div>
        ${loadError ? errorState(loadError, refresh) : nothing}
        ${latest ? content(latest) : nothing}
        ${latest || loadError ? nothing : loadingState()}
        ${lists.length > 0 ? sizes() : nothing}
      `,
      root,
    );
  }

  draw();
  poll(refresh, REFRESH_MILLIS, route.signal);
  poll(refreshSizes, SIZES_REFRESH_MILLIS, route.signal);
}
