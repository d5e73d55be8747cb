// Reads and extends the text of a log query. Only the server validates a query.

/** @typedef {{command: string, text: string, end: number}} Stage `end` is an offset in the query. */
/** @typedef {{field: string, value: string, exclude: boolean}} Filter */

export const ALL_STREAMS = 'from *';

/** After these commands, a row is still one event with its time. */
const EVENT_COMMANDS = ['search', 'where', 'eval', 'rex', 'parse', 'fillnull'];
const AGGREGATE_COMMANDS = ['stats', 'timechart', 'top', 'rare'];
const ORDER_COMMANDS = ['sort', 'head', 'tail', ...AGGREGATE_COMMANDS];
const KEYWORD = /^(and|or|not|in|is|like|null|true|false|as|by|eval|earliest|latest)$/i;

// An apostrophe is an ordinary character in a search, and quotes a field name in other commands.
const SEARCH_STAGE = /(?:"(?:[^"\\]|\\.)*"|[^|])*/sy;
const COMMAND_STAGE = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|[^|])*/sy;
const ARGUMENT = /"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[^\s,"']+/gs;

/**
 * Splits a query at each `|` outside quotes. The first stage is always a search, and can be empty.
 * @param {string} query
 * @returns {Stage[]}
 */
function stages(query) {
  const result = [];
  for (let start = 0; start <= query.length; ) {
    const command = start === 0 ? 'search' : (/^\s*(\w*)/.exec(query.slice(start))?.[1] ?? '').toLowerCase();
    const pattern = command === 'search' ? SEARCH_STAGE : COMMAND_STAGE;
    pattern.lastIndex = start;
    const text = pattern.exec(query)?.[0] ?? '';
    result.push({ command, text, end: start + text.length });
    start += text.length + 1;
  }
  return result;
}

/**
 * Returns the query to send. A blank query selects every stream, as it does in a live tail.
 * @param {string} text
 * @returns {string}
 */
export function effectiveQuery(text) {
  return text.trim() === '' ? ALL_STREAMS : text;
}

/**
 * Returns the leading stages whose rows are still events. The histogram and the field list describe those events.
 * @param {string} query
 * @returns {{text: string, last: Stage, next: Stage | undefined}}
 */
export function eventPrefix(query) {
  const all = stages(query);
  const other = all.findIndex((stage) => !EVENT_COMMANDS.includes(stage.command));
  const last = all[(other < 0 ? all.length : other) - 1];
  return { text: query.slice(0, last.end).trimEnd(), last, next: all[other] };
}

/**
 * Returns whether a command of the query decides which rows come first.
 * @param {string} query
 * @returns {boolean}
 */
export function hasOwnOrder(query) {
  return stages(query).some((stage) => ORDER_COMMANDS.includes(stage.command));
}

/**
 * Returns whether the query has a `sort` command.
 * @param {string} query
 * @returns {boolean}
 */
export function isSorted(query) {
  return stages(query).some((stage) => stage.command === 'sort');
}

/**
 * Describes the last aggregation of a query.
 * @param {string} query
 * @returns {{groupFields: string[], spanSeconds: number | null}} the span is null without `timechart`
 */
export function aggregation(query) {
  const stage = stages(query).filter(({ command }) => AGGREGATE_COMMANDS.includes(command)).pop();
  /** @type {string[]} */
  const words = stage?.text.match(ARGUMENT) ?? [];
  const by = words.findIndex((word) => word.toLowerCase() === 'by');
  const groupFields = by < 0 ? [] : words.slice(by + 1);
  if (stage?.command === 'top' || stage?.command === 'rare') groupFields.push(words.at(by < 0 ? -1 : by - 1) ?? '');
  const span = /^\s*timechart\s+span\s*=\s*([\d.]+)([a-z]*)/.exec(stage?.text.toLowerCase() ?? '');
  /** @type {Record<string, number>} */
  const units = { ms: 0.001, m: 60, h: 3600, d: 86400, w: 604800 };
  return { groupFields: groupFields.map(unquote), spanSeconds: span && Number(span[1]) * (units[span[2]] ?? 1) };
}

/**
 * Adds a filter after the stages that select events, so that it applies before any aggregation.
 * @param {string} text
 * @param {Filter} filter
 * @returns {string}
 */
export function withFilter(text, { field, value, exclude }) {
  const query = effectiveQuery(text);
  const prefix = eventPrefix(query);
  const rest = prefix.next ? ` ${query.slice(prefix.last.end)}` : '';
  if (value.includes('*')) {
    // A search treats an asterisk as a wildcard even in quotes. An expression does not.
    const name = quoteName(field);
    const test = exclude ? `${name} is null or ${name} != ${quote(value)}` : `${name} = ${quote(value)}`;
    return `${prefix.text} | where ${test}${rest}`;
  }
  const term = `${exclude ? 'NOT ' : ''}${isPlainName(field) ? field : quote(field)}=${quote(value)}`;
  // A term at the start of a query, or after the word "search" alone, would change the meaning of its neighbor.
  // After `FROM app WHERE`, it would be part of an expression.
  const extendsSearch = prefix.last.command === 'search' && !/^\s*(search)?$/i.test(prefix.text) && !/\bwhere\b/i.test(prefix.last.text);
  return `${prefix.text}${extendsSearch ? ' ' : ' | search '}${term}${rest}`;
}

/**
 * Writes a field name for an expression or a command other than a search.
 * @param {string} name
 * @returns {string}
 */
export function quoteName(name) {
  return isPlainName(name) ? name : `'${name.replaceAll("'", "''")}'`;
}

/**
 * Splits a query around the word at the position that an error message names.
 * @param {string} query
 * @param {string} message
 * @returns {{before: string, marked: string, after: string} | null} null if the message has no position
 */
export function errorLocation(query, message) {
  const position = / at position (\d+)/.exec(message);
  if (!position) return null;
  // The server counts code points, from 1.
  const before = [...query].slice(0, Number(position[1]) - 1).join('');
  const marked = /^(?:[\p{L}\p{N}_]+|.?)/su.exec(query.slice(before.length))?.[0] ?? '';
  return { before, marked, after: query.slice(before.length + marked.length) };
}

/** @param {string} name */
function isPlainName(name) {
  return /^[A-Za-z_][\w.]*$/.test(name) && !KEYWORD.test(name);
}

/** @param {string} text */
function quote(text) {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}

/** @param {string} word */
function unquote(word) {
  if (word.startsWith("'")) return word.slice(1, -1).replaceAll("''", "'");
  return word.startsWith('"') ? word.slice(1, -1).replace(/\\(["\\])/g, '$1') : word;
}
