// Example requests. The examples for an existing collection only read, and take their values from one of its rows.
import { toJson } from '../../lib/json.js';
import { indentJson } from './http-request.js';

/** @typedef {import('./http-request.js').Draft & {title: string}} Example */

const LIMIT = 5;
const ANY_SPARSE = { indices: [0, 1], values: [1, 0.5] };
const STARTER_NAME = 'console-example';
const STARTER_ROWS = [
  { id: 1, vector: [0.9, 0.1, 0.1], payload: { title: 'first' } },
  { id: 2, vector: [0.1, 0.9, 0.1], payload: { title: 'second' } },
];

/** @returns {Example[]} the steps from an empty server to a search, for each API */
export function starterExamples() {
  const names = { database_name: 'examples', collection_name: STARTER_NAME };
  const path = `/collections/${STARTER_NAME}`;
  const query = [1, 0, 0];
  return [
    example('native', 'Create database', '/create_database', { database_name: names.database_name }),
    example('native', 'Create collection', '/required_collection', { ...names, dim: query.length }),
    example('native', 'Add rows', '/add', {
      ...names,
      ids: STARTER_ROWS.map(({ id }) => id),
      vectors: STARTER_ROWS.map(({ vector }) => vector),
      fields: STARTER_ROWS.map(({ payload }) => payload),
    }),
    example('native', 'Search', '/search', { ...names, vector: query, k: LIMIT, return_fields: true }),
    example('native', 'List collections', '/api/v1/collections'),
    { ...example('qdrant', 'Create collection', path, { vectors: { size: query.length, distance: 'Cosine' } }), method: 'PUT' },
    { ...example('qdrant', 'Upsert points', `${path}/points`, { points: STARTER_ROWS }), method: 'PUT' },
    example('qdrant', 'Query', `${path}/points/query`, { query, limit: LIMIT, with_payload: true }),
    example('qdrant', 'List collections', '/collections'),
  ];
}

/**
 * @param {import('../vectors/query.js').CollectionName} collection
 * @param {import('../vectors/index-table.js').Description} description
 * @param {import('../vectors/row-source.js').Row | undefined} row
 * @returns {Example[]}
 */
export function nativeExamples(collection, { indexes, properties, spaces }, row) {
  /** @type {(title: string, path: string, body?: object) => Example} */
  const post = (title, path, body) =>
    example('native', title, path, { database_name: collection.database, collection_name: collection.name, ...body });
  const hits = { k: LIMIT, return_fields: true };
  const strings = Object.values(row?.fields ?? {}).filter((value) => typeof value === 'string');
  const longest = strings.toSorted((a, b) => b.length - a.length)[0];
  const text = longest?.match(/[\p{L}\p{N}]{1,40}/gu)?.slice(0, 4).join(' ') ?? 'example';
  const dense = indexes
    .filter(({ kind, dim }) => kind === 'dense' && dim)
    .map(({ name, dim }) =>
      name === 'default' ? { vector: queryVector(dim, row?.vector) } : { vector_field: name, vector: queryVector(dim) },
    );
  const examples = dense.map((target) => {
    const name = spaces.find(({ key }) => key === target.vector_field)?.name;
    return post(`Search ${name || 'by vector'}`, '/search', { ...hits, ...target });
  });
  if (properties.embed_field) examples.unshift(post('Search by meaning', '/search', { ...hits, query_text: text }));
  examples.push(post('Text search', '/bm25_search', { ...hits, text }));
  if (dense.length > 0) {
    examples.push(post('Hybrid search', '/hybrid_search', { ...hits, text, ...(properties.embed_field ? {} : dense[0]) }));
  }
  if (indexes.some(({ kind, name }) => kind === 'sparse' && name === '')) {
    examples.push(post('Sparse search', '/sparse_search', { ...hits, vector: ANY_SPARSE }));
  }
  return [...examples, post('Count rows', '/count'), post('List indexes', '/list_indexes')];
}

/**
 * @param {string} path the path of the collection in Qdrant's API
 * @param {{vectors?: any, sparse_vectors?: object}} params the collection's `config.params`
 * @param {any} stored the `vector` of a point, if the collection has one
 * @returns {Example[]}
 */
export function qdrantExamples(path, { vectors = {}, sparse_vectors: sparse }, stored) {
  const spaces = typeof vectors.size === 'number' ? { '': vectors } : vectors;
  const values = new Map(Array.isArray(stored) ? [['', stored]] : Object.entries(stored ?? {}));
  const searches = [
    ...Object.entries(spaces).map(([name, { size, multivector_config: multi }]) => ({
      using: name || undefined,
      query: multi ? [queryVector(size, values.get(name)?.[0])] : queryVector(size, values.get(name)),
    })),
    ...Object.keys(sparse ?? {}).map((name) => ({ using: name, query: values.get(name) ?? ANY_SPARSE })),
  ];
  /** @type {(title: string, body: object) => Example} */
  const query = (title, body) => example('qdrant', title, `${path}/points/query`, { limit: LIMIT, with_payload: true, ...body });
  const examples = searches.map((search) => query(`Query ${search.using ?? 'by vector'}`, search));
  if (searches.length > 1) {
    const prefetch = [searches[0], searches.at(-1)].map((search) => ({ limit: 4 * LIMIT, ...search }));
    examples.push(query('Hybrid query', { query: { fusion: 'rrf' }, prefetch }));
  }
  return [
    ...examples,
    example('qdrant', 'Scroll points', `${path}/points/scroll`, { limit: LIMIT }),
    example('qdrant', 'Collection info', path),
  ];
}

/** @type {(api: string, title: string, path: string, body?: object) => Example} */
function example(api, title, path, body) {
  return { api, title, path, method: body ? 'POST' : 'GET', body: body ? indentJson(toJson(body)) : '' };
}

/**
 * @param {number | null} dimension
 * @param {number[]} [stored]
 */
function queryVector(dimension, stored) {
  return stored?.some(Boolean) ? stored.map((value) => Number(Number(value).toPrecision(4))) : Array(dimension ?? 0).fill(0.1);
}
