// The Usage page: the load of each API key on each node, beside its quotas.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { ApiError, get } from '../../lib/api.js';
import { formatTime } from '../../lib/format.js';
import { poll } from '../../lib/poll.js';
import { errorState, loadingState } from '../../lib/states.js';
import { usageTable } from './usage-table.js';

/** @typedef {import('./usage-table.js').Sample} Sample */

const REFRESH_MILLIS = 2000;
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

  /** @param {Sample} latest */
  function content(latest) {
    const warning = html`
      <div class="notice warning" role="alert">
        The table is incomplete. These nodes are unreachable, or run release 0.4.0 or older: ${latest.unreachable_nodes.join(', ')}.
      </div>
    `;
    return html`
      ${latest.unreachable_nodes.length > 0 ? warning : nothing}
      <section class="card scroll" aria-label="Usage by key">${usageTable(latest, samples[0])}</section>
      <p class="muted">Quotas hold per node, and are shown as of the key's latest request. Totals and refusals count from the start of the node.</p>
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
      `,
      root,
    );
  }

  draw();
  poll(refresh, REFRESH_MILLIS, route.signal);
}
