// Reads and extends the text of a LogQL query. Only the server validates a query.

export const STAGES = 'decolorize drop json keep label_format line_format logfmt pattern regexp unpack unwrap'.split(' ');
export const FUNCTIONS = [
  ...'absent avg bytes count first last max min quantile stddev stdvar sum'.split(' ').map((name) => `${name}_over_time`),
  ...'avg bottomk bytes_rate count label_replace max min rate rate_counter sort sort_desc stddev stdvar sum topk vector'.split(' '),
];

const STRING_OR_COMMENT = /("(?:[^"\\]|\\.)*"?|`[^`]*`?)|(?:#|\/\/)[^\n]*|\/\*.*?\*\//gs;
const SELECTOR = String.raw`\{\s*(?:\}|\w*\s*(?:[=!]|$))`;
const CALL = String.raw`(?:${FUNCTIONS.join('|')})(?:\s+(?:by|without))?\s*\(`;

/** A selector or a function, possibly after arithmetic. A misspelled function is recognized by its selector. `--` is a native comment. */
const START = new RegExp(String.raw`^(?!\s*--\s)[\s\d(.+*/%^-]*(?:${CALL}|(?:[a-z_]+\()*${SELECTOR})`, 'i');

const STRING = String.raw`"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60`;

/** A positive line filter with its alternatives, or any other string. */
const LINE_FILTER = new RegExp(String.raw`(\|[=~>])\s*((?:${STRING})(?:\s*or\s*(?:${STRING}))*)|${STRING}`, 'gis');

/** @param {string} query */
function blankComments(query) {
  return query.replace(STRING_OR_COMMENT, (match, string) => string ?? ' '.repeat(match.length));
}

/** @param {string} query in either language */
export function isLogql(query) {
  return START.test(blankComments(query));
}

/**
 * Returns whether a query is in LogQL and returns numbers instead of lines.
 * @param {string} query in either language
 */
export function isMetricQuery(query) {
  return isLogql(query) && !/^[\s(]*\{/.test(blankComments(query));
}

/**
 * Appends a stage to a log query, inside any parentheses around the query and before any final comment.
 * @param {string} query
 * @param {string} stage
 */
export function withStage(query, stage) {
  let code = blankComments(query).trimEnd();
  const depth = code.slice(0, code.indexOf('{')).split('(').length - 1;
  for (let i = 0; i < depth && code.endsWith(')'); i++) code = code.slice(0, -1).trimEnd();
  return `${query.slice(0, code.length)} ${stage}${query.slice(code.length)}`;
}

/**
 * Returns the texts of the filters `|=`, `|~` and `|>`. A text is omitted if it has one of Go's escapes that JSON lacks.
 * @param {string} query
 * @returns {{operator: string, text: string}[]}
 */
export function lineFilters(query) {
  return [...blankComments(query).matchAll(LINE_FILTER)].flatMap(([, operator, strings = '']) =>
    (strings.match(new RegExp(STRING, 'gs')) ?? []).flatMap((string) => {
      try {
        return { operator, text: string.startsWith('`') ? string.slice(1, -1) : JSON.parse(string) };
      } catch {
        return [];
      }
    }),
  );
}

/** @param {import('./label-set.js').LabelSet} labels */
export function selector(labels) {
  return `{${[...labels].map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(', ')}}`;
}

/** @type {(query: string, filter: import('./pipeline.js').Filter) => string} */
export const withFilter = (query, { field, value, exclude }) => withStage(query, `| ${field}${exclude ? '!=' : '='}${JSON.stringify(value)}`);

/** @type {(query: string, pattern: string) => string} */
export const withPattern = (query, pattern) => withStage(query, `|> ${JSON.stringify(pattern)}`);
