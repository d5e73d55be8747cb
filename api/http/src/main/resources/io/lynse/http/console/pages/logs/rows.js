// The rows of a result, and how their values become text.
import { toJson } from '../../lib/json.js';
import { stripAnsi } from './ansi.js';
import { LEVEL_FIELDS, levelName } from './levels.js';
import { localTime } from './time-range.js';

/** @typedef {Record<string, unknown>} Row */
/** @typedef {{code: string, message: string, suggestion: string}} Hint */
/** @typedef {{took_ms: number, store_gets?: number, store_bytes?: number, hints?: Hint[], approximate?: boolean, partial?: boolean, shards_failed?: number, shards_total?: number, blocks_failed?: number}} Meta */
/**
 * @typedef {object} Result
 * @property {'events' | 'aggregate' | 'timechart'} type
 * @property {string[]} columns
 * @property {Row[]} rows
 * @property {boolean} hasMore
 * @property {Meta} meta
 * @property {number} [spanSeconds] the step of a LogQL metric query
 */

/**
 * Converts a response of the query route, which has one shape for events and another for aggregates.
 * @param {{data: {type: Result['type'], events?: Row[], columns?: string[], rows?: unknown[][], has_more: boolean}, meta: Meta}} response
 * @returns {Result}
 */
export function toResult({ data, meta }) {
  const columns = data.columns ?? fieldNames(data.events ?? []);
  const rows =
    data.events ?? (data.rows ?? []).map((row) => Object.fromEntries(columns.map((name, i) => [name, row[i]])));
  return { type: data.type, columns, rows, hasMore: data.has_more, meta };
}

/**
 * @param {Row[]} rows
 * @returns {string[]} in the order of first appearance
 */
export function fieldNames(rows) {
  return [...new Set(rows.flatMap((row) => Object.keys(row)))];
}

/**
 * Returns the text of a field, or an empty string if the row lacks the field.
 * @param {Row} row
 * @param {string} field can be the name of an inherited property, such as `constructor`
 * @returns {string}
 */
export function fieldText(row, field) {
  const value = Object.hasOwn(row, field) ? row[field] : null;
  if (value === null || value === undefined) return '';
  return Array.isArray(value) ? value.map(valueText).join(', ') : valueText(value);
}

/**
 * Returns the text of each value of a field that the row has.
 * @param {Row} row
 * @param {string} field
 * @returns {string[]}
 */
export function fieldValues(row, field) {
  const value = row[field];
  return Array.isArray(value) ? value.map(valueText) : [fieldText(row, field)];
}

/** @param {unknown} value */
function valueText(value) {
  return typeof value === 'object' ? toJson(value) : String(value);
}

/**
 * Returns whether a row still has the fields that locate it among the stored events.
 * @param {Row} row
 * @returns {boolean}
 */
export function isStoredEvent(row) {
  return ['index', '_raw', '_source'].every((field) => field in row) && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(fieldText(row, '_time'));
}

/**
 * Returns whether a filter on the values of a field is useful. A time or a whole line is almost unique.
 * @param {string} field
 * @returns {boolean}
 */
export function isFilterable(field) {
  return field !== '_time' && field !== '_raw';
}

/**
 * Returns the tone for the level of an event, if the event has one of the usual level fields.
 * @param {Row} row
 * @returns {'critical' | 'warning' | ''}
 */
export function severity(row) {
  const level = levelName(LEVEL_FIELDS.map((field) => fieldText(row, field)).find(Boolean));
  return level === 'error' ? 'critical' : level === 'warn' ? 'warning' : '';
}

/**
 * Rounds a fraction for display, to three decimals or three significant digits, whichever is more precise.
 * @param {number} value
 */
export function rounded(value) {
  return Number(Math.abs(value) < 1 ? value.toPrecision(3) : value.toFixed(3));
}

/**
 * Returns a value for a table cell, without color codes, and with `_time` in the browser's time zone.
 * @param {Row} row
 * @param {string} field
 * @returns {string}
 */
export function cellText(row, field) {
  const text = fieldText(row, field);
  const isTime = field === '_time' && /^\d{4}-\d\d-\d\dT/.test(text);
  return (isTime && localTime(Date.parse(text)).replace('T', ' ')) || stripAnsi(text);
}
