// Selects the implementation for the language in which a query is written.
import * as logqlRequests from './logql-requests.js';
import * as logql from './logql.js';
import { aggregation, eventPrefix, hasOwnOrder, readsEvents, withFilter, withPattern } from './pipeline.js';
import * as requests from './requests.js';
import { isStoredEvent } from './rows.js';
import { logqlTerms, nativeTerms } from './search-terms.js';

/**
 * @typedef {object} Dialect
 * @property {string} name
 * @property {Omit<typeof logqlRequests, 'fetchLabels'>} requests
 * @property {number} chartRowsMax
 * @property {typeof withFilter} withFilter
 * @property {typeof withPattern} withPattern
 * @property {typeof readsEvents} readsEvents
 * @property {typeof hasOwnOrder} hasOwnOrder
 * @property {(query: string) => boolean} isOverTime
 * @property {typeof nativeTerms} searchTerms
 * @property {typeof isStoredEvent} hasSurroundings
 * @property {(query: string) => string | undefined} uncountedCommand the first command that the histogram does not reflect
 */

/** @type {Dialect} */
const NATIVE = {
  name: 'Native',
  requests,
  chartRowsMax: 10_000,
  withFilter,
  withPattern,
  readsEvents,
  hasOwnOrder,
  isOverTime: (query) => aggregation(query).overTime,
  searchTerms: nativeTerms,
  hasSurroundings: isStoredEvent,
  uncountedCommand: (query) => eventPrefix(query).next?.command,
};

/** @type {Dialect} */
const LOGQL = {
  name: 'LogQL',
  requests: logqlRequests,
  chartRowsMax: Infinity, // The server limits the number of series.
  withFilter: logql.withFilter,
  withPattern: logql.withPattern,
  readsEvents: (query) => !logql.isMetricQuery(query),
  hasOwnOrder: logql.isMetricQuery,
  isOverTime: logql.isMetricQuery,
  searchTerms: logqlTerms,
  hasSurroundings: () => true,
  uncountedCommand: () => undefined,
};

/** @param {string} query */
export function dialectOf(query) {
  return logql.isLogql(query) ? LOGQL : NATIVE;
}
