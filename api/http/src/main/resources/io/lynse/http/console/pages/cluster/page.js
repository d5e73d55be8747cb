// The Cluster page. Each route is polled on its own, so that a slow or failing route does not delay the others.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { ApiError } from '../../lib/api.js';
import { formatTime } from '../../lib/format.js';
import { poll } from '../../lib/poll.js';
import { emptyState, errorState, loadingState } from '../../lib/states.js';
import { ActivityCharts } from './activity.js';
import { Feed } from './feed.js';
import { groupTable } from './groups.js';
import { loadActivity, loadCluster, loadHealth, loadHistory } from './loaders.js';
import { nodeTable } from './nodes.js';
import { Outcomes } from './outcomes.js';
import { heading, problemList } from './overview.js';
import { loadProgress, reshard, reshardingCard } from './resharding.js';
import { timeline } from './timeline.js';
import { moveList, uploadCard } from './transfers.js';

/** @import { Route } from '../../lib/route.js' */
/** @import { ClusterSample } from './loaders.js' */
/** @import { Operation } from './operations.js' */

const REFRESH_MILLIS = 2000;
/** The server takes an activity sample at this interval. */
const ACTIVITY_REFRESH_MILLIS = 5000;

/**
 * @param {HTMLElement} root
 * @param {Route} route
 */
export function mount(root, route) {
  const { signal } = route;
  const cluster = new Feed(loadCluster);
  const health = new Feed(loadHealth);
  const history = new Feed(loadHistory);
  const activity = new Feed(loadActivity);
  const progress = new Feed((abort) => loadProgress(cluster.value?.status, abort));
  const charts = new ActivityCharts(signal);
  const outcomes = new Outcomes(draw, signal);

  /** @param {{refresh: (signal: AbortSignal) => Promise<void>}} feed */
  async function refresh(feed) {
    // The server audits each refusal, so the page stops polling.
    if (isRefused()) return;
    await feed.refresh(signal);
    draw();
    openLinkedDialog();
  }

  /** A collection's page links to the dialog. The parameter is removed, so that the dialog opens only once. */
  function openLinkedDialog() {
    const collection = route.params.get('reshard');
    if (!collection || !cluster.value || signal.aborted) return;
    route.navigate({}, { replace: true });
    void perform(reshard(cluster.value.groups.length, collection));
  }

  function isRefused() {
    return cluster.error instanceof ApiError && cluster.error.status === 403;
  }

  function refreshAll() {
    return Promise.all([cluster, health, history, activity, progress].map(refresh));
  }

  /** @param {Operation} operation */
  async function perform(operation) {
    if (await outcomes.perform(operation)) await refreshAll();
  }

  function draw() {
    if (signal.aborted) return;
    if (isRefused()) render(refusal(), root);
    else if (cluster.value) render(content(cluster.value), root);
    else if (!cluster.error) render(loadingState(), root);
    else render(html`${errorState(cluster.error, refreshAll)}${problemList(health.value?.problems ?? [])}`, root);
  }

  /** @param {ClusterSample} sample */
  function content(sample) {
    return html`
      ${heading(sample, health.error || cluster.error ? null : health.value, cluster.loadedAt, perform)}
      ${cluster.error ? outdatedNotice() : nothing}
      ${section(health, ({ problems }) => problemList(problems))}
      ${moveList(sample.moves)}
      ${reshardingCard(sample.status, progress.error ? [] : (progress.value ?? []), sample.groups.length, perform)}
      <section id="activity" class="card stack" aria-label="Activity">
        ${section(activity, (value) => charts.view(value))}
      </section>
      ${nodeTable(sample, perform)}
      ${groupTable(sample, perform)}
      <div class="lower">
        <section id="timeline" class="card stack"><h2>Timeline</h2>${section(history, timeline)}</section>
        ${uploadCard(sample.status)}
      </div>
      ${outcomes.view()}
    `;
  }

  function refusal() {
    const hint = html`A limited key shows its data under <a href="#/logs">Logs</a> and <a href="#/vectors">Vectors</a>.`;
    return html`${errorState(cluster.error)}${emptyState('This key cannot see the cluster', hint)}`;
  }

  function outdatedNotice() {
    return html`
      <div id="outdated">
        ${errorState(cluster.error)}
        <p class="notice critical">This page shows the data from ${formatTime(cluster.loadedAt)}, and keeps retrying.</p>
      </div>
    `;
  }

  /**
   * Shows a feed's last value. Its error is omitted if the whole page is already marked as outdated.
   * @template T
   * @param {Feed<T>} feed
   * @param {(value: T) => unknown} view
   */
  function section({ value, error }, view) {
    const missing = error ? nothing : loadingState();
    return html`${error && !cluster.error ? errorState(error) : nothing}${value === null ? missing : view(value)}`;
  }

  draw();
  for (const feed of [cluster, health, history, progress]) poll(() => refresh(feed), REFRESH_MILLIS, signal);
  poll(() => refresh(activity), ACTIVITY_REFRESH_MILLIS, signal);
}
