// The requests that the Cluster page polls.
import { get } from '../../lib/api.js';
import { clusterOf, layoutOf } from './model.js';

/** @import { Cluster } from './model.js' */
/** @import { Activity, Health, History, Status } from './responses.js' */

/** @typedef {Cluster & {status: Status}} ClusterSample */

export const CHART_MINUTES = 15;
const EVENTS_SHOWN = 100;

/**
 * @param {AbortSignal} signal
 * @returns {Promise<ClusterSample>}
 */
export async function loadCluster(signal) {
  /** @type {Status} */
  const status = (await get('/api/v1/cluster/status', {}, signal)).data;
  if (layoutOf(status) === 'standalone') {
    const { version } = (await get('/health', {}, signal)).data;
    return { status, ...clusterOf(status, null, version) };
  }
  const info = (await get('/cluster_info', { tables: 'false', collections: 'false' }, signal)).params;
  return { status, ...clusterOf(status, info, null) };
}

/**
 * @param {AbortSignal} signal
 * @returns {Promise<Health>}
 */
export async function loadHealth(signal) {
  return (await get('/api/v1/cluster/health', {}, signal)).data;
}

/**
 * Reads the newest events without a cursor, because sequence numbers restart with the server.
 * @param {AbortSignal} signal
 * @returns {Promise<History>}
 */
export async function loadHistory(signal) {
  return (await get('/api/v1/cluster/events', { limit: EVENTS_SHOWN }, signal)).data;
}

/**
 * Reads the samples that the charts show. The range comes from the server's samples, because the browser's clock can
 * differ from the server's.
 * @param {AbortSignal} signal
 * @param {Activity | null} previous
 * @returns {Promise<Activity>}
 */
export async function loadActivity(signal, previous) {
  const newest = previous?.samples.at(-1)?.time;
  const since = newest === undefined ? null : newest - CHART_MINUTES * 60;
  return (await get('/api/v1/cluster/activity', { since }, signal)).data;
}
