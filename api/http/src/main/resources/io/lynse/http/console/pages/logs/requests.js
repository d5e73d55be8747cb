// The Logs page's calls to the log API.
import { ApiError, get, post, send } from '../../lib/api.js';
import { parseJson } from '../../lib/json.js';
import { histogramBuckets } from './chart-data.js';
import { ALL_STREAMS, codeUpTo, eventPrefix, hasOwnOrder, quote, quoteName, withoutWrite } from './pipeline.js';
import { fieldText, toResult } from './rows.js';
import { bucketSpan, resolve, timeZone } from './time-range.js';

/** @typedef {import('./rows.js').Result} Result */
/** @typedef {import('./rows.js').Row} Row */
/** @typedef {import('./time-range.js').Interval} Interval */
/** @typedef {{query: string, range: import('./time-range.js').TimeRange, signal: AbortSignal}} Search */
/** @typedef {{from?: string, to?: string, take: 'oldest' | 'newest', limit: number}} Slice The events at one end of a range. */
/** @typedef {{message: string, suggestion?: string}} QueryProblem */
/** @typedef {{interval: Interval, span: {text: string, millis: number}, partial: boolean} & ReturnType<typeof histogramBuckets>} Counts */

export const SAMPLE_EVENTS = 200;
export const TOP_VALUES = 10;
const HISTOGRAM_ROWS_MAX = 10_000;

/**
 * Checks the query as the user wrote it. The other requests append commands, which would change an error's position.
 * @param {Search} search
 * @returns {Promise<{problem: QueryProblem | undefined, writes: boolean, hints?: import('./rows.js').Meta['hints']}>} `writes` if the query changes stored data
 */
export async function checkQuery({ query, signal }) {
  const { errors, writes, hints } = (await get('/api/v1/query/explain', { q: query }, signal)).data;
  return { problem: errors[0], writes: writes === true || withoutWrite(query) !== null, hints };
}

/**
 * Returns the most frequent patterns of the matching events.
 * @param {Search} search
 * @param {number} limit
 * @returns {Promise<Result>}
 */
export function fetchPatterns(search, limit) {
  return run(search, `${eventPrefix(search.query).text} | patterns max_templates=${limit + 1}`, limit);
}

/**
 * Returns events that have the given labels.
 * @param {import('./label-set.js').LabelSet} labels
 * @param {Slice} slice
 * @param {AbortSignal} signal
 * @returns {Promise<Row[]>} oldest first
 */
export async function fetchByLabels(labels, { from, to, take, limit }, signal) {
  const stream = labels.get('index');
  const tests = [...labels]
    .filter(([name]) => name !== 'index')
    .map(([name, value]) => `| where ${value ? `${quoteName(name)} = ${quote(value)}` : `coalesce(${quoteName(name)}, "") = ""`}`);
  const q = [stream ? `from ${quote(stream)}` : ALL_STREAMS, ...tests, `| ${take === 'newest' ? 'tail' : 'head'} ${limit}`].join(' ');
  return toResult(await post('/api/v1/query', { q, from, to, limit }, signal)).rows;
}

/**
 * Starts a live tail, whose response is an event stream.
 * @param {Search} search
 * @param {number} count the number of stored events to send first
 * @returns {Promise<Response>}
 */
export function openTail({ query, signal }, count) {
  return send('/api/v1/tail', { params: { q: query, count, timezone: timeZone() }, signal });
}

/**
 * @param {string} data of a tail's message `result`
 * @returns {Row}
 */
export function tailRow(data) {
  return parseJson(data);
}

/**
 * Returns the first rows of a result. Unless the query orders its rows, these are the newest events, newest first.
 * @param {Search} search
 * @param {number} limit
 * @returns {Promise<Result>}
 */
export async function fetchRows(search, limit) {
  if (hasOwnOrder(search.query)) return run(search, search.query, limit);
  const result = await run(search, `${codeUpTo(search.query)} | tail ${limit + 1}`, limit + 1);
  return { ...result, rows: result.rows.reverse().slice(0, limit), hasMore: result.rows.length > limit };
}

/**
 * Counts the matching events by time and level. The histogram route cannot do this, because it takes no query.
 * @param {Search} search
 * @returns {Promise<Counts | null>} null if the range is open and has no events
 */
export async function fetchCounts(search) {
  const events = eventPrefix(search.query).text;
  const interval = await fetchInterval(search, events);
  if (!interval) return null;
  const span = bucketSpan(interval);
  const count = `timechart span=${span.text} count`;
  const byLevel = await run(search, `${events} | ${count} by detected_level`, HISTOGRAM_ROWS_MAX).catch((error) => {
    if (!(error instanceof ApiError && (error.status === 400 || error.status === 503))) throw error;
  });
  // The bars are not split if a stored field has too many values to be a log level, or if the server refuses that larger query.
  const { rows, meta } = byLevel && !byLevel.hasMore ? byLevel : await run(search, `${events} | ${count}`, HISTOGRAM_ROWS_MAX);
  return { interval, span, partial: meta.partial === true, ...histogramBuckets(rows, interval, span.millis) };
}

/**
 * Returns the ends of the search's range. If the browser cannot compute them, returns the times that the events span.
 * @param {Search} search
 * @param {string} events a query
 * @param {{complete?: boolean}} [options] with `complete`, fails if a shard group is unavailable
 * @returns {Promise<Interval | null>} null if the range is open and has no events
 */
export async function fetchInterval(search, events, { complete = false } = {}) {
  const now = Date.now();
  const interval = { start: resolve(search.range.from, now), end: resolve(search.range.to || 'now', now) };
  if (interval.start < interval.end) return interval;
  const { rows: [row], meta } = await run(search, `${events} | stats min(_time) as first, max(_time) as last`, 1);
  if (meta.partial && complete) throw new Error('A shard group is unavailable, so the time of the oldest event is unknown. Select a time range.');
  const start = Date.parse(fieldText(row, 'first'));
  const end = Math.min(Date.parse(fieldText(row, 'last')) + 1000, resolve(search.range.to, now) || Infinity);
  return start < end ? { start, end } : null;
}

/**
 * Returns the fields of the newest matching events. The fields route would list those of all streams and all times.
 * @param {Search} search
 * @returns {Promise<string[]>}
 */
export async function fetchFieldNames(search) {
  return (await run(search, `${eventPrefix(search.query).text} | tail ${SAMPLE_EVENTS}`, SAMPLE_EVENTS)).columns;
}

/**
 * Returns the most frequent values of a field among all matching events.
 * @param {Search} search
 * @param {string} field
 * @returns {Promise<{values: {value: string, count: number, percent: number}[], partial: boolean}>}
 */
export async function fetchTopValues(search, field) {
  // The result of `top` has its own columns with these names.
  const name = field === 'count' || field === 'percent' ? 'value' : field;
  const rename = name === field ? '' : ` | rename ${field} as ${name}`;
  const query = `${eventPrefix(search.query).text}${rename} | top ${TOP_VALUES} ${quoteName(name)}`;
  const { rows, meta } = await run(search, query, TOP_VALUES);
  return {
    values: rows.map((row) => ({ value: fieldText(row, name), count: Number(row.count), percent: Number(row.percent) })),
    partial: meta.partial === true,
  };
}

/**
 * @param {AbortSignal} signal
 * @returns {Promise<string[]>}
 */
export async function fetchStreamNames(signal) {
  /** @type {{name: string}[]} */
  const streams = (await get('/api/v1/indexes', {}, signal)).data.indexes;
  return streams.map(({ name }) => name);
}

/**
 * @param {Search} search
 * @param {string} q
 * @param {number} limit
 */
async function run({ range, signal }, q, limit) {
  const from = range.from || undefined;
  const to = range.to || (from && 'now');
  return toResult(await post('/api/v1/query', { q, from, to, limit, timezone: timeZone(), allow_partial: true }, signal));
}
