// The vectors that a collection can be searched by. A collection that Qdrant's API created has Qdrant's names and settings
// in its properties, which the server's class qdrant.collection.Settings defines.

/**
 * @typedef {{name: string, dimension: number, index_mode: string | null, multivector?: boolean}} VectorField
 *   An entry of POST /list_vector_fields.
 * @typedef {object} VectorSpace
 * @property {string} key identifies the vector in the URL
 * @property {'dense' | 'multivector' | 'sparse'} kind
 * @property {string} field the name in the native API
 * @property {string} name the name in the collection's own API, which is empty for an unnamed vector
 * @property {number} dimension 0 for a sparse vector, and until the first row sets the dimension
 * @property {string | null} indexMode
 * @property {boolean} qdrant whether Qdrant's API defined the vector
 * @property {boolean} [idf] whether a search applies IDF weights
 * @property {boolean} [uint8] whether a search truncates the query's components to bytes
 */

export const MAIN_FIELD = 'default';

const SPARSE_KEY = 'sparse:';
const QDRANT_SPARSE = 'qdrant.sparse.';

/** The field numbers and enum values in Qdrant's messages VectorParams and SparseVectorParams. */
const DATATYPE_UINT8 = { field: 6, value: 2 };
const MODIFIER_IDF = { field: 2, value: 1 };

/**
 * @param {VectorField[]} fields
 * @param {Record<string, string>} properties
 * @param {string[]} storedSparse the names of stored sparse vectors, which the native API does not declare
 * @returns {VectorSpace[]} the default vector first
 */
export function vectorSpaces(fields, properties, storedSparse) {
  // In a Qdrant collection without a dense vector, the main vector is only a placeholder.
  const lacksMain = 'qdrant.config' in properties && !('qdrant.main' in properties);
  const dense = fields.filter(({ name }) => !(lacksMain && name === MAIN_FIELD)).map((field) => denseSpace(field, properties));
  const declaredSparse = Object.keys(properties)
    .filter((key) => key.startsWith(QDRANT_SPARSE))
    .map((key) => key.slice(QDRANT_SPARSE.length));
  const sparse = [...new Set([...declaredSparse, ...storedSparse])]
    .filter((field) => !(`lynse.removed.sparse.${field}` in properties))
    .map((field) => sparseSpace(field, properties));
  return [...dense.filter(({ kind }) => kind === 'dense'), ...dense.filter(({ kind }) => kind !== 'dense'), ...sparse];
}

/**
 * @param {string} key
 * @returns {string[]} the name of the sparse vector that the key identifies, if any
 */
export function sparseNamesOf(key) {
  return key.startsWith(SPARSE_KEY) ? [key.slice(SPARSE_KEY.length)] : [];
}

/** @param {VectorSpace} space */
export function spaceTitle({ name, kind, dimension }) {
  return `${name || 'unnamed'} (${kind}${dimension ? `, ${dimension} dim` : ''})`;
}

/**
 * @param {VectorField} field
 * @param {Record<string, string>} properties
 * @returns {VectorSpace}
 */
function denseSpace({ name: field, dimension, index_mode: indexMode, multivector }, properties) {
  const qdrantName = field === MAIN_FIELD ? properties['qdrant.main'] : decodeFieldName(field);
  const params = qdrantName === undefined ? undefined : properties[`qdrant.dense.${qdrantName}`];
  const qdrant = params !== undefined;
  const kind = multivector ? 'multivector' : 'dense';
  const uint8 = qdrant && hasEnumValue(params, DATATYPE_UINT8);
  return { key: field, kind, field, name: qdrant ? qdrantName : field, dimension, indexMode, qdrant, uint8 };
}

/**
 * @param {string} field
 * @param {Record<string, string>} properties
 * @returns {VectorSpace}
 */
function sparseSpace(field, properties) {
  const params = properties[QDRANT_SPARSE + field];
  const qdrant = params !== undefined;
  // A name that was removed and added again is stored with a numbered suffix.
  const original = field.replace(/~lynse-\d+$/, '');
  const name = qdrant && `lynse.removed.sparse.${original}` in properties ? original : field;
  const idf = qdrant && hasEnumValue(params, MODIFIER_IDF);
  return { key: SPARSE_KEY + field, kind: 'sparse', field, name, dimension: 0, indexMode: null, qdrant, idf };
}

/**
 * Returns Qdrant's name of a field. A name that a field cannot have, or that was added again, is stored in hexadecimal.
 * @param {string} field
 */
function decodeFieldName(field) {
  const hex = /^hex-((?:[0-9a-f]{2})*)(?:-\d+)?$/.exec(field)?.[1];
  if (hex === undefined) return field;
  return new TextDecoder().decode(Uint8Array.from(hex.match(/../g) ?? [], (digits) => parseInt(digits, 16)));
}

/**
 * Returns whether a top-level field of a protobuf message has a value.
 * @param {string} message in Base64
 * @param {{field: number, value: number}} expected
 */
function hasEnumValue(message, { field, value }) {
  const bytes = atob(message);
  let position = 0;
  const readVarint = () => {
    let result = 0;
    for (let scale = 1; position < bytes.length; scale *= 128) {
      const byte = bytes.charCodeAt(position++);
      result += (byte & 127) * scale;
      if (byte < 128) break;
    }
    return result;
  };
  while (position < bytes.length) {
    const tag = readVarint();
    const wireType = tag & 7;
    if (wireType === 0) {
      if (readVarint() === value && tag >>> 3 === field) return true;
    } else {
      const length = wireType === 2 ? readVarint() : wireType === 1 ? 8 : 4;
      position += length;
    }
  }
  return false;
}
