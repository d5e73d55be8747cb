// The part of the Logs page's state that the URL holds.

/** @typedef {'auto' | 'table' | 'chart' | 'patterns' | 'tail'} View `auto` is a chart for `timechart`, and otherwise a table. */
/** @typedef {{columns: string[] | undefined, wrap: boolean}} Layout Without `columns`, a table shows the labels that differ. */
/** @typedef {{query: string, range: import('./time-range.js').TimeRange, view: View} & Layout} UrlState */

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
    columns: parseColumns(params.get('columns')),
    wrap: params.get('wrap') !== 'off',
  };
}

/**
 * @param {string | null} text a JSON array, because the name of a field can contain any separator
 * @returns {string[] | undefined} undefined if the text is absent or invalid
 */
function parseColumns(text) {
  try {
    const names = JSON.parse(text ?? '');
    return Array.isArray(names) && names.every((name) => typeof name === 'string') ? names : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns whether two states have the same search and another layout.
 * @param {UrlState} before
 * @param {UrlState} after
 */
export function differsOnlyInLayout(before, after) {
  const text = (/** @type {UrlState} */ state) => JSON.stringify(toParams(state));
  return text(before) !== text(after) && text({ ...before, columns: after.columns, wrap: after.wrap }) === text(after);
}

/**
 * @param {UrlState} state
 * @returns {Record<string, string>}
 */
export function toParams({ query, range, view, columns, wrap }) {
  const layout = { columns: columns ? JSON.stringify(columns) : '', wrap: wrap ? '' : 'off' };
  return { q: query, from: range.from || ALL_TIME, to: range.to, view: view === 'auto' ? '' : view, ...layout };
}
