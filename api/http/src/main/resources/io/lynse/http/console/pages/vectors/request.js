// Validates a query, and assigns the server's errors to the input that caused them.
import { ApiError } from '../../lib/api.js';
import { parseId } from './row-id.js';
import { parseAnyVector } from './vector-text.js';

/** The maximum number of hits that the page renders. */
const K_MAX = 1000;

/** An example of each kind of vector. */
export const VECTOR_FORMS = {
  dense: '[0.1, 0.2, 0.3]',
  multivector: '[[0.1, 0.2], [0.3, 0.4]]',
  sparse: '{"indices": [7, 42], "values": [0.5, 1]}',
};

/**
 * @typedef {import('./vector-text.js').AnyVector} AnyVector
 * @typedef {{mode: 'browse', cursor: string}
 *   | {mode: 'row', k: number, id: import('./row-id.js').RowId}
 *   | {mode: 'vector', k: number, vector: AnyVector}
 *   | {mode: 'text' | 'meaning', k: number, text: string}
 *   | {mode: 'hybrid', k: number, text: string, id?: import('./row-id.js').RowId, vector?: AnyVector}} Operation
 * @typedef {Operation & {where: string | undefined, using: string}} RowRequest
 */

/**
 * @typedef {object} InputProblem
 * @property {'input' | 'near' | 'using' | 'where' | 'k'} field
 * @property {string} message
 * @property {string} [advice]
 * @property {{before: string, at: string, after: string}} [excerpt] the filter, split at the invalid character
 */

/** An input that does not fit the collection. */
export class InputError extends Error {
  /**
   * @param {'using' | 'target'} input `target` is the row id or the vector that the rows are compared with
   * @param {string} message
   * @param {string} [advice]
   */
  constructor(input, message, advice) {
    super(message);
    this.input = input;
    this.advice = advice;
  }
}

/**
 * @param {import('./query.js').Query} query
 * @returns {{request: RowRequest} | {problem: InputProblem}}
 */
export function toRequest({ mode, input, near, using, where: typedWhere, k: typedK, cursor }) {
  const where = typedWhere.trim() === '' ? undefined : typedWhere;
  if (mode === 'browse') return { request: { mode, where, using, cursor } };
  const k = /^\d+$/.test(typedK.trim()) ? Number(typedK) : 0;
  if (k < 1 || k > K_MAX) return { problem: { field: 'k', message: `k must be an integer from 1 to ${K_MAX}.` } };
  const parsed = mode === 'row' ? parseId(input) : mode === 'vector' ? parseAnyVector(input) : parseText(input);
  if ('error' in parsed) return { problem: { field: 'input', message: parsed.error } };
  const common = { where, using, k };
  if ('id' in parsed) return { request: { mode: 'row', ...common, id: parsed.id } };
  if ('vector' in parsed) return { request: { mode: 'vector', ...common, vector: parsed.vector } };
  if (mode === 'hybrid') {
    const target = near.trim() === '' ? undefined : near.trim().startsWith('[') ? parseAnyVector(near) : parseId(near);
    if (target && 'error' in target) return { problem: { field: 'near', message: target.error } };
    return { request: { mode, ...common, text: parsed.text, ...target } };
  }
  return { request: { mode: mode === 'meaning' ? mode : 'text', ...common, text: parsed.text } };
}

/**
 * Checks a typed vector, and returns it as the collection's own API would use it.
 * @param {AnyVector} vector
 * @param {import('./vector-spaces.js').VectorSpace} space
 * @returns {AnyVector}
 * @throws {InputError} if the vector has another form or dimension
 */
export function fitVector(vector, { kind, dimension, uint8 }) {
  const mismatch = new InputError('target', `The chosen vector is ${kind === 'multivector' ? 'a multivector' : kind}.`, `Enter it as ${VECTOR_FORMS[kind]}`);
  if (Array.isArray(vector) === (kind === 'sparse')) throw mismatch;
  if (!Array.isArray(vector)) return vector;
  const rows = /** @type {number[][]} */ (Array.isArray(vector[0]) ? vector : [vector]);
  if (kind === 'dense' && rows.length > 1) throw mismatch;
  const wrong = rows.find((row) => dimension !== 0 && row.length !== dimension);
  if (wrong) throw new InputError('target', `The stored dimension is ${dimension}, but the vector's length is ${wrong.length}.`);
  const fitted = uint8 ? rows.map((row) => row.map((value) => Math.min(255, Math.max(0, Math.trunc(value))))) : rows;
  return kind === 'dense' ? fitted[0] : fitted;
}

/**
 * @param {string} text
 * @returns {{text: string} | {error: string}}
 */
function parseText(text) {
  return text.trim() === '' ? { error: 'Enter the words to search for.' } : { text };
}

/**
 * The API has one code for all invalid arguments, so this function reads the message.
 * @param {unknown} error
 * @param {RowRequest} request
 * @returns {InputProblem | null} null if the error names no input
 */
export function inputProblem(error, request) {
  if (error instanceof InputError) {
    const target = request.mode === 'hybrid' ? 'near' : 'input';
    return { field: error.input === 'using' ? 'using' : target, message: error.message, advice: error.advice };
  }
  if (!(error instanceof ApiError) || error.status !== 400) return null;
  const filter = /invalid where clause at character (\d+): (.*)/s.exec(error.message);
  if (filter && request.where !== undefined) {
    return {
      field: 'where',
      message: `Invalid filter at character ${filter[1]}: ${filter[2]}`,
      advice: "A filter looks like: year >= 2025 AND title LIKE 'a%'",
      excerpt: excerpt(request.where, Number(filter[1]) - 1),
    };
  }
  return null;
}

/**
 * @param {string} text
 * @param {number} position counted in code points from 0; the length of the text if the text ends too early
 */
function excerpt(text, position) {
  const contextLength = 40;
  const characters = [...text];
  const start = Math.max(0, position - contextLength);
  return {
    before: (start > 0 ? '…' : '') + characters.slice(start, position).join(''),
    at: characters[position] ?? ' ',
    after: characters.slice(position + 1, position + contextLength).join(''),
  };
}
