// Renders the text of a log line with its colors and its matches.
import { html } from '../../vendor/lit-html.js';
import { parseAnsi } from './ansi.js';

/** @typedef {{start: number, end: number}} Range */
/** @typedef {{visible: number, total: number}} Limits A reader sees at least `visible` characters, and `total` are rendered. */

/** Bounds the time to parse and search a huge line. */
const SEARCHED_CHARS_MAX = 20_000;
const MATCHES_MAX = 50;
const CHARS_AROUND_GAP = 20;

/**
 * Returns whether `lineText` would mark a part of a text.
 * @param {string} source
 * @param {RegExp[]} terms
 */
export function hasMatch(source, terms) {
  return terms.length > 0 && findMatches(parseAnsi(source.slice(0, SEARCHED_CHARS_MAX)).text, terms).length > 0;
}

/**
 * Returns the parts of a template. If the first match would not be visible, an ellipsis replaces the text before it.
 * @param {string} source
 * @param {RegExp[]} terms with the flag `g`
 * @param {Limits} [limits] without limits, the whole text is rendered
 * @returns {unknown[]}
 */
export function lineText(source, terms, limits = { visible: Infinity, total: Infinity }) {
  const { text, changes } = parseAnsi(source.slice(0, SEARCHED_CHARS_MAX));
  const matches = findMatches(text, terms);
  const skipsToMatch = matches.length > 0 && matches[0].end > limits.visible && matches[0].start > 3 * CHARS_AROUND_GAP;
  const start = skipsToMatch ? matches[0].start - CHARS_AROUND_GAP : 0;
  const end = Math.min(text.length, start + limits.total);
  const head = skipsToMatch ? [...styledParts(text, { start: 0, end: CHARS_AROUND_GAP }, changes, []), ' … '] : [];
  const rest = source.slice(SEARCHED_CHARS_MAX);
  const tail = limits.total === Infinity ? rest : end < text.length || rest ? '…' : '';
  return [...head, ...styledParts(text, { start, end }, changes, matches), tail];
}

/**
 * @param {string} text
 * @param {RegExp[]} terms
 * @returns {Range[]} ordered by their start; they can overlap
 */
function findMatches(text, terms) {
  const ranges = [];
  for (const term of terms) {
    let count = 0;
    for (const { 0: match, index } of text.matchAll(term)) {
      if (match !== '') ranges.push({ start: index, end: index + match.length });
      if (++count === MATCHES_MAX) break;
    }
  }
  return ranges.sort((a, b) => a.start - b.start);
}

/**
 * Splits a range of the text wherever its style changes, or a match starts or ends.
 * @param {string} text
 * @param {Range} range
 * @param {import('./ansi.js').StyleChange[]} changes
 * @param {Range[]} matches
 */
function styledParts(text, { start, end }, changes, matches) {
  const inner = [...changes.map((change) => change.start), ...matches.flatMap((match) => [match.start, match.end])];
  const cuts = [...new Set([start, ...inner.filter((offset) => offset > start && offset < end)])].sort((a, b) => a - b);
  return cuts.map((from, i) => {
    const part = text.slice(from, cuts[i + 1] ?? end);
    if (matches.some((match) => match.start <= from && from < match.end)) return html`<mark>${part}</mark>`;
    const style = changes.findLast((change) => change.start <= from)?.style;
    return style ? html`<span class=${style}>${part}</span>` : part;
  });
}
