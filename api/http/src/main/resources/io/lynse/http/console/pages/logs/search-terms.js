// Finds the texts that a query searches for, so that the table can mark them. Only the server decides which lines match.
import { lineFilters } from './logql.js';
import { searchTexts } from './pipeline.js';

const TERMS_MAX = 20;

/** A browser's regular expressions backtrack, unlike the server's. These bounds keep a link's query from freezing the page. */
const REPETITIONS_MAX = 64;
const BRANCHES_MAX = 5000;

const NATIVE_TOKEN = /"(?:[^"\\]|\\.)*"|[!<>=]=|[()<>=]|(?:[^\s()"<>=!]|!(?!=))+/gs;
const NATIVE_SOURCES = /^\s*(?:\|\s*)?(?:search\b|(?:from\s+(?:(?:"[^"]*"|[^\s,])+\s*,\s*)*\S+|index\s+[\w*-]+\s*$))/i;
const FIELD_OPERATOR = /^(?:[!<>=]=|[<>=]|in|IN|LIKE)$/;
const REGEX_TOKEN = /\\[pPx]\{[^}]*\}|\\.|\[\^?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]|\(\?(?:P?<\w+>|:)|\.[*+]\??|(?:[*+?]|\{\d+(?:,\d*)?\})\??|./gs;

/**
 * Returns the words and strings of a native query's searches. Negated terms and tests of fields are omitted.
 * @param {string} query
 * @returns {RegExp[]}
 */
export function nativeTerms(query) {
  return searchTexts(query)
    .flatMap((search) => positiveTerms(search.replace(NATIVE_SOURCES, '').match(NATIVE_TOKEN) ?? []))
    .slice(0, TERMS_MAX);
}

/**
 * Returns the texts of a log query's positive line filters.
 * @param {string} query
 * @returns {RegExp[]}
 */
export function logqlTerms(query) {
  return lineFilters(query)
    .flatMap(({ operator, text }) => (operator === '|~' ? regexTerms(text) : literals(operator === '|>' ? text.split('<_>') : [text], 'g')))
    .slice(0, TERMS_MAX);
}

/** @param {string[]} tokens */
function positiveTerms(tokens) {
  /** @type {(at: number) => number} Returns the position after a word, a string, a call or a group. */
  const afterValue = (at) => {
    if (/^(?:TERM|CASE)$/.test(tokens[at]) && tokens[at + 1] === '(') at++;
    for (let depth = 0; at < tokens.length; ) {
      depth += Number(tokens[at] === '(') - Number(tokens[at++] === ')');
      if (depth <= 0) break;
    }
    return at;
  };
  /** @type {(at: number) => number} Returns the position after a test of a field, or `at` if no test starts there. */
  const afterFieldTest = (at) => {
    const operator = /^not$/i.test(tokens[at + 1]) ? at + 2 : at + 1;
    const isTest = FIELD_OPERATOR.test(tokens[operator]) && (tokens[operator] !== 'in' || tokens[operator + 1] === '(');
    return isTest ? afterValue(operator + 1) : at;
  };
  const terms = [];
  for (let at = /^where$/i.test(tokens[0]) ? tokens.length : 0; at < tokens.length; ) {
    const token = tokens[at];
    if (/^not$/i.test(token)) at = Math.max(afterFieldTest(at + 1), afterValue(at + 1));
    else if (afterFieldTest(at) > at) at = afterFieldTest(at);
    else {
      const isSyntax = /^(?:and|or|[()])$/i.test(token) || (/^(?:TERM|CASE)$/.test(token) && tokens[at + 1] === '(');
      const text = token.startsWith('"') ? token.slice(1, -1).replace(/\\(["\\])/g, '$1') : token;
      if (!isSyntax) terms.push(...literals(text.split('*'), tokens[at - 2] === 'CASE' ? 'g' : 'gi'));
      at++;
    }
  }
  return terms;
}

/** @type {(texts: string[], flags: string) => RegExp[]} */
function literals(texts, flags) {
  return texts.filter((text) => text.trim()).map((text) => new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), flags));
}

/**
 * Splits an RE2 expression at its outermost `|` and `.*`, and returns the pieces that are cheap to match.
 * @param {string} source
 */
function regexTerms(source) {
  const flags = source.startsWith('(?i)') ? 'gi' : 'g';
  /** @type {string[][]} */
  const pieces = [[]];
  let depth = 0;
  for (const token of source.replace(/^\(\?i\)/, '').match(REGEX_TOKEN) ?? []) {
    depth += Number(token.startsWith('(')) - Number(token === ')');
    if (depth === 0 && /^(?:\||\.[*+]\??)$/.test(token)) pieces.push([]);
    else pieces[pieces.length - 1].push(token);
  }
  return pieces.flatMap((tokens) => boundedRegex(tokens, flags) ?? []);
}

/**
 * @param {string[]} tokens
 * @param {string} flags
 * @returns {RegExp | undefined} undefined if a match could be slow, or if JavaScript lacks the syntax
 */
function boundedRegex(tokens, flags) {
  let branches = 1;
  for (const [i, token] of tokens.entries()) {
    const repeats = /^(?:\.?[*+]|\{\d)/.test(token);
    if ((repeats && tokens[i - 1] === ')') || /^\\(?:[pPQAz]|x\{)|^\[.*\[:/.test(token)) return undefined;
    if (repeats && !/^\{\d+\}/.test(token)) branches *= REPETITIONS_MAX;
    else if (token === '|' || token.startsWith('?')) branches *= 2;
  }
  /** @type {(token: string) => string} */
  const bounded = (token) =>
    token
      .replace(/^(\.?)([*+])/, (_, dot, sign) => `${dot}{${sign === '+' ? 1 : 0},}`)
      .replace(/^(\.?\{)(\d+),(\d*)\}/, (_, open, min, max) => `${open}${min},${Math.min(Number(max || Infinity), Number(min) + REPETITIONS_MAX)}}`)
      .replace(/^\(\?P?<\w+>/, '(');
  try {
    return tokens.length > 0 && branches <= BRANCHES_MAX ? new RegExp(tokens.map(bounded).join(''), flags) : undefined;
  } catch {
    return undefined;
  }
}
