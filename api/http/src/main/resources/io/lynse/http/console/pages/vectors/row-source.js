// Reads and searches the rows of one collection through the HTTP API.
import { post, send } from '../../lib/api.js';
import { parseJson } from '../../lib/json.js';
import { PROFILE_HEADERS, readPlan } from './plan.js';
import { fitVector, InputError } from './request.js';
import { formatId } from './row-id.js';
import { BM25, FUSED, vectorScoreKind } from './scores.js';
import { MAIN_FIELD, sparseNamesOf, vectorSpaces } from './vector-spaces.js';

const PAGE_ROWS = 25;

/**
 * @typedef {import('./row-id.js').RowId} RowId
 * @typedef {import('./request.js').RowRequest} RowRequest
 * @typedef {import('./vector-spaces.js').VectorSpace} VectorSpace
 * @typedef {import('./vector-text.js').AnyVector} AnyVector
 * @typedef {{space: VectorSpace, vector: AnyVector | undefined}} StoredVector `vector` is undefined if the row lacks it.
 * @typedef {{id: RowId, fields: Record<string, unknown>, vector?: number[], score?: number | null}} Row
 * @typedef {{rows: Row[], matches: number, nextCursor: string | null}} Page
 * @typedef {{rows: Row[], elapsedMillis: number, plan: import('./plan.js').Plan | null}} Found
 * @typedef {Found & {scoreKind: import('./scores.js').ScoreKind, sourceId?: RowId}} Hits
 */

export class RowSource {
  #names;

  /** @param {import('./query.js').CollectionName} collection */
  constructor(collection) {
    this.#names = { database_name: collection.database, collection_name: collection.name };
  }

  /**
   * @param {RowRequest} request
   * @param {AbortSignal} signal
   * @returns {Promise<Page | Hits>}
   */
  async run(request, signal) {
    const { where } = request;
    if (request.mode === 'browse') return this.#page(where, request.cursor, signal);
    const { k } = request;
    if (request.mode === 'text') return this.#search('/bm25_search', { text: request.text, k, where }, BM25, signal);
    const space = await this.#space(request.using, signal);
    const sourceId = 'id' in request ? request.id : undefined;
    if (request.mode === 'hybrid' && space.kind !== 'dense') {
      throw new InputError('using', 'A hybrid search needs a dense vector.', 'Choose another vector, or search by row.');
    }
    if (space.kind === 'sparse' && space.field === MAIN_FIELD) {
      // The native API would search the unnamed sparse vector instead.
      throw new InputError('using', `This page cannot search a sparse vector named ${MAIN_FIELD}.`, 'Send a Qdrant request.');
    }
    const vector = await this.#target(request, space, signal);
    const common = { vector_field: space.field || undefined, k, where };
    const text = 'text' in request ? request.text : undefined;
    if (request.mode === 'hybrid') {
      const body = vector ? { vector, text } : { query_text: text };
      return { ...(await this.#search('/hybrid_search', { ...body, ...common }, FUSED, signal)), sourceId };
    }
    // Each API has its own default for `exact`.
    const [path, body] =
      space.kind === 'dense'
        ? ['/search', { vector, query_text: text }]
        : ['/score_search', { query: vector, idf: space.idf, exact: !space.qdrant }];
    return { ...(await this.#search(path, { ...body, ...common }, vectorScoreKind(space), signal)), sourceId };
  }

  /**
   * Reads the definition for each search, because building an index changes the metric.
   * @param {string} key
   * @param {AbortSignal} signal
   * @returns {Promise<VectorSpace>}
   */
  async #space(key, signal) {
    const { fields, properties } = await this.#definition(signal);
    const spaces = vectorSpaces(fields, properties, sparseNamesOf(key));
    const space = key === '' ? spaces[0] : spaces.find((candidate) => candidate.key === key);
    if (space) return space;
    throw new InputError('using', key === '' ? 'The collection has no default vector.' : `The collection has no vector ${key}.`);
  }

  /**
   * Returns the vector that the rows are compared with, or undefined if the server embeds the text.
   * @param {RowRequest} request
   * @param {VectorSpace} space
   * @param {AbortSignal} signal
   * @returns {Promise<AnyVector | undefined>}
   */
  async #target(request, space, signal) {
    if ('vector' in request && request.vector) return fitVector(request.vector, space);
    if (!('id' in request) || request.id === undefined) return undefined;
    const vector = await this.#readVector(request.id, space, signal);
    if (vector) return vector;
    const missing = space.name ? `vector ${space.name}` : 'unnamed vector';
    throw new InputError('target', `The row ${formatId(request.id)} has no ${missing}.`, 'Choose another row or vector.');
  }

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<{fields: import('./vector-spaces.js').VectorField[], properties: Record<string, string>}>}
   */
  async #definition(signal) {
    const [{ fields }, { config }] = await Promise.all([
      this.#call('/list_vector_fields', {}, signal),
      this.#call('/get_collection_config', {}, signal),
    ]);
    return { fields, properties: config.properties ?? {} };
  }

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<import('./index-table.js').Description>}
   */
  async describe(signal) {
    /** @type {Promise<import('./index-table.js').IndexList>} */
    const listing = this.#call('/list_indexes', {}, signal);
    const [list, { fields, properties }] = await Promise.all([listing, this.#definition(signal)]);
    const sparseNames = list.indexes.filter(({ kind }) => kind === 'sparse').map(({ name }) => name);
    const spaces = vectorSpaces(fields, properties, sparseNames);
    const indexes = list.indexes.filter(({ kind, name }) => kind !== 'dense' || spaces.some(({ key }) => key === name));
    return { ...list, indexes, properties, spaces };
  }

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<Row | undefined>}
   */
  async firstRow(signal) {
    return (await this.#page(undefined, '', signal)).rows[0];
  }

  /**
   * @param {RowId} id
   * @param {string} key the key of the vector, or empty for the default vector
   * @param {AbortSignal} signal
   * @returns {Promise<StoredVector>}
   */
  async vector(id, key, signal) {
    const space = await this.#space(key, signal);
    return { space, vector: await this.#readVector(id, space, signal) };
  }

  /**
   * Uses a filter, because a read by id returns no named vectors, and zeros for a missing main vector.
   * @param {RowId} id
   * @param {VectorSpace} space
   * @param {AbortSignal} signal
   * @returns {Promise<AnyVector | undefined>}
   */
  async #readVector(id, { kind, field }, signal) {
    const isString = typeof id === 'string';
    const where = `has_id(${isString ? `'${id.replaceAll("'", "''")}'` : id})`;
    const page = await this.#call('/query_vectors', { where, limit: 1, include_attachments: true }, signal);
    if (page.attachments.length === 0) {
      const advice = 'The integer id 7 and the string id "7" are different ids.';
      throw new InputError('target', `No row has the ${isString ? 'string' : 'integer'} id ${formatId(id)}.`, advice);
    }
    const [{ named = {}, named_sparse: namedSparse = {}, sparse, no_vector: lacksMain }] = page.attachments;
    if (kind === 'sparse' && field === '') return sparse;
    if (kind === 'dense' && field === MAIN_FIELD) return lacksMain ? undefined : page.result[0][0];
    const vectors = kind === 'sparse' ? namedSparse : named;
    return Object.hasOwn(vectors, field) ? vectors[field] : undefined;
  }

  /**
   * Uses /query_vectors, because in the result of /query the row's id hides a field named `id`.
   * @param {string | undefined} where
   * @param {string} cursor
   * @param {AbortSignal} signal
   * @returns {Promise<Page>}
   */
  async #page(where, cursor, signal) {
    const body = { where, limit: PAGE_ROWS, cursor: cursor || undefined, include_deleted: false };
    const [page, { count }] = await Promise.all([
      this.#call('/query_vectors', body, signal),
      this.#call('/count', { where }, signal),
    ]);
    /** @type {[number[][], RowId[], Row['fields'][]]} */
    const [vectors, ids, fields] = page.result;
    const rows = ids.map((id, row) => ({ id, fields: fields[row] ?? {}, vector: vectors[row] }));
    return { rows, matches: count, nextCursor: page.next_cursor };
  }

  /**
   * @param {string} path
   * @param {object} body
   * @param {import('./scores.js').ScoreKind} scoreKind
   * @param {AbortSignal} signal
   * @returns {Promise<Hits>}
   */
  async #search(path, body, scoreKind, signal) {
    const start = performance.now();
    const request = { ...this.#names, ...body, return_fields: true };
    const response = await send(path, { body: request, headers: PROFILE_HEADERS, signal });
    const text = await response.text();
    const elapsedMillis = performance.now() - start;
    /** @type {{ids: RowId[], scores: (number | null)[], fields: Row['fields'][]}} */
    const { ids, scores, fields } = parseJson(text).params.items;
    const shown = scores.map((score) => (score === null || !scoreKind.convert ? score : scoreKind.convert(Number(score))));
    const rows = ids.map((id, row) => ({ id, fields: fields[row] ?? {}, score: shown[row] }));
    return { rows, scoreKind, elapsedMillis, plan: readPlan(response) };
  }

  /**
   * @param {string} path
   * @param {object} body
   * @param {AbortSignal} signal
   * @returns {Promise<any>}
   */
  async #call(path, body, signal) {
    return (await post(path, { ...this.#names, ...body }, signal)).params;
  }
}
