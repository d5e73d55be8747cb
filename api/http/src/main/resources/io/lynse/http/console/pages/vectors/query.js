// The page's state in the URL: the collection, and the search or the page of rows.

/** @typedef {'browse' | 'row' | 'vector' | 'text' | 'meaning' | 'hybrid'} Mode */
/** @typedef {{database: string, name: string}} CollectionName */
/**
 * @typedef {object} Query The values are as typed, so that an invalid value is reported in its input.
 * @property {Mode} mode
 * @property {string} input the row id, the vector or the text
 * @property {string} near the row id or the vector of a hybrid search
 * @property {string} using the key of the vector, or empty for the collection's default vector
 * @property {string} where
 * @property {string} k
 * @property {string} cursor the position of a page of rows, or empty for the first page
 */

/** @type {Query} */
export const BROWSE_ALL = { mode: 'browse', input: '', near: '', using: '', where: '', k: '10', cursor: '' };

/** @type {Mode[]} */
const SEARCH_MODES = ['row', 'vector', 'text', 'meaning', 'hybrid'];

/**
 * A text search uses no vector, and the server embeds text only for the main vector.
 * @param {Mode} mode
 */
export function usesChosenVector(mode) {
  return mode !== 'text' && mode !== 'meaning';
}

/**
 * @param {CollectionName} collection
 * @returns {string} `DATABASE/COLLECTION`. Neither name can contain a slash.
 */
export function qualifiedName(collection) {
  return `${collection.database}/${collection.name}`;
}

/**
 * @param {string} qualified
 * @returns {CollectionName} the server validates the names
 */
export function splitName(qualified) {
  const [database, ...rest] = qualified.split('/');
  return { database, name: rest.join('/') };
}

/**
 * @param {URLSearchParams} params
 * @returns {Query}
 */
export function readQuery(params) {
  const mode = SEARCH_MODES.find((name) => params.has(name)) ?? 'browse';
  return {
    mode,
    input: params.get(mode) ?? '',
    near: params.get('near') ?? '',
    using: usesChosenVector(mode) ? (params.get('using') ?? '') : '',
    where: params.get('where') ?? '',
    k: params.get('k') ?? BROWSE_ALL.k,
    cursor: params.get('cursor') ?? '',
  };
}

/**
 * Returns the URL parameters of a query, without those that have their default value.
 * @param {CollectionName} collection
 * @param {Query} query
 * @returns {Record<string, string>}
 */
export function queryParams(collection, query) {
  /** @type {Record<string, string>} */
  const params = { collection: qualifiedName(collection) };
  if (query.mode !== 'browse') params[query.mode] = query.input;
  if (query.mode === 'hybrid' && query.near.trim() !== '') params.near = query.near;
  if (usesChosenVector(query.mode) && query.using !== '') params.using = query.using;
  if (query.where.trim() !== '') params.where = query.where;
  if (query.mode !== 'browse' && query.k !== BROWSE_ALL.k) params.k = query.k;
  if (query.mode === 'browse' && query.cursor !== '') params.cursor = query.cursor;
  return params;
}
