// The text form of a row id. An id is an integer up to 2^63 - 1 or a string, and 7 differs from "7".

/** @typedef {number | bigint | string} RowId An integer above 2^53 - 1 is a bigint. */

const INTEGER_ID_MAX = 2n ** 63n - 1n;

/**
 * Returns the id as JSON, so that a string id has quotes. `parseId` reverses this.
 * @param {RowId} id
 * @returns {string}
 */
export function formatId(id) {
  return typeof id === 'string' ? JSON.stringify(id) : String(id);
}

/**
 * Parses a typed id. Digits are an integer id. Any other text is a string id, with or without double quotes.
 * @param {string} input
 * @returns {{id: RowId} | {error: string}}
 */
export function parseId(input) {
  const text = input.trim();
  if (text === '' || text === '""') return { error: 'Enter the id of a row.' };
  if (/^(0|[1-9]\d*)$/.test(text)) {
    const id = BigInt(text);
    if (id > INTEGER_ID_MAX) {
      return { error: `An integer id is at most ${INTEGER_ID_MAX}. Put a string id in double quotes.` };
    }
    return { id: id <= Number.MAX_SAFE_INTEGER ? Number(id) : id };
  }
  if (!text.startsWith('"')) return { id: text };
  try {
    return { id: JSON.parse(text) };
  } catch {
    return { error: 'A quoted id must be a JSON string. Close the quotes, and write \\" for a quote inside the id.' };
  }
}
