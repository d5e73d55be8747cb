// Parses a pasted vector: a JSON array, a Python list, a printed NumPy array, or a spreadsheet row.

/**
 * @typedef {{indices: number[], values: number[]}} SparseVector
 * @typedef {number[] | number[][] | SparseVector} AnyVector
 */

const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;
const QUOTED_CHARACTERS_MAX = 24;

/**
 * Parses a dense vector, a multivector as a list of dense vectors, or a sparse vector as a JSON object.
 * @param {string} input
 * @returns {{vector: AnyVector} | {error: string}}
 */
export function parseAnyVector(input) {
  if (input.trim().startsWith('{')) return parseSparse(input);
  const rows = withoutWrapper(input.trim().replace(/\s+(?=\])|(?<=\[)\s+/g, '')).split(/\]\s*,?\s*\[/);
  if (rows.length === 1) return parseVector(input);
  const vector = [];
  for (const [index, row] of rows.entries()) {
    const parsed = parseVector(row);
    if ('error' in parsed) return { error: `Vector ${index + 1}: ${parsed.error}` };
    vector.push(parsed.vector);
  }
  return { vector };
}

/**
 * @param {AnyVector} vector
 * @returns {string} JSON, with each vector of a multivector on its own line
 */
export function formatVector(vector) {
  return JSON.stringify(vector).replace(/[,:]/g, '$& ').replaceAll('], [', '],\n [');
}

/**
 * The server validates the numbers.
 * @param {string} input
 * @returns {{vector: SparseVector} | {error: string}}
 */
function parseSparse(input) {
  const error = 'A sparse vector is JSON with two arrays of equal length, such as {"indices": [7], "values": [0.5]}.';
  try {
    const { indices, values } = JSON.parse(input);
    return Array.isArray(indices) && Array.isArray(values) && indices.length === values.length ? { vector: { indices, values } } : { error };
  } catch {
    return { error };
  }
}

/**
 * @param {string} input numbers separated by commas, semicolons or white space, with optional brackets
 * @returns {{vector: number[]} | {error: string}}
 */
export function parseVector(input) {
  const text = withoutWrapper(input.trim());
  if (text === '') return { error: 'Enter a vector, such as [0.1, 0.2, 0.3].' };
  if (/\.\.\.|…/.test(text)) {
    return { error: 'The vector is abbreviated with an ellipsis. In Python, print vector.tolist() instead.' };
  }
  const tokens = text.replace(/[,;]$/, '').split(separator(text)).map((token) => token.trim());
  const vector = [];
  for (const [index, token] of tokens.entries()) {
    const component = `Component ${index + 1}`;
    if (token === '') return { error: `${component} is empty. Remove the extra separator.` };
    if (!NUMBER.test(token)) {
      const advice = /^[+-]?\d+,\d+$/.test(token) ? ' Use a decimal point instead of a comma.' : '';
      return { error: `${component} is not a number: "${token.slice(0, QUOTED_CHARACTERS_MAX)}".${advice}` };
    }
    const value = Number(token);
    if (!Number.isFinite(Math.fround(value))) return { error: `${component} is too large for a 32-bit float.` };
    vector.push(value);
  }
  return { vector };
}

/**
 * Removes the brackets, and the `array(..., dtype=...)` or `tensor(...)` around them.
 * @param {string} text
 * @returns {string}
 */
function withoutWrapper(text) {
  const list = /^(?:array|tensor)\((\[.*\])[^\]]*\)$/s.exec(text)?.[1] ?? text;
  return (/^[[(]{1,2}(.*?)[\])]{1,2}$/s.exec(list)?.[1] ?? list).trim();
}

/**
 * Chooses one separator for the whole text, so that a decimal comma is reported instead of splitting a number.
 * @param {string} text
 * @returns {string | RegExp}
 */
function separator(text) {
  if (text.includes(';')) return ';';
  const decimalCommas = /\d,\d+\s+[+-]?\d/.test(text);
  return text.includes(',') && !decimalCommas ? ',' : /\s+/;
}
