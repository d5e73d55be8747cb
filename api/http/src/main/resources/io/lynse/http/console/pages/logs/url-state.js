// The part of the Logs page's state that the URL holds.

/** @typedef {'auto' | 'table' | 'chart' | 'patterns' | 'tail'} View `auto` is a chart for `timechart`, and otherwise a table. */
/** @typedef {{query: string, range: import('./time-range.js').TimeRange, view: View}} UrlState */

const DEFAULT_FROM = '-1h';
const ALL_TIME = 'all';

/**
 * @param {URLSearchParams} params
 * @returns {UrlState}
 */
export function fromParams(params) {
  const view = params.get('view');
  const to = params.get('to') ?? '';
  const from = params.get('from') ?? (to ? ALL_TIME : DEFAULT_FROM);
  return {
    query: params.get('q') ?? '',
    range: { from: from === ALL_TIME ? '' : from, to },
    view: view === 'table' || view === 'chart' || view === 'patterns' || view === 'tail' ? view : 'auto',
  };
}

/**
 * @param {UrlState} state
 * @returns {Record<string, string>}
 */
export function toParams({ query, range, view }) {
  return { q: query, from: range.from || ALL_TIME, to: range.to, view: view === 'auto' ? '' : view };
}
