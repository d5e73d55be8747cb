// Ids and field values can be 64-bit integers, which a JavaScript number would round. They become BigInt values here.

/**
 * @param {string} text
 * @returns {any}
 */
export function parseJson(text) {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  /** @type {(key: string, value: unknown, context?: {source?: string}) => unknown} */
  const revive = (_, value, context) =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? '')
      ? BigInt(String(context?.source))
      : value;
  return JSON.parse(text, revive);
}

/**
 * @param {unknown} value
 * @param {number} [indent]
 * @returns {string}
 */
export function toJson(value, indent) {
  const { rawJSON } = /** @type {JSON & {rawJSON: (text: string) => unknown}} */ (JSON);
  return JSON.stringify(value, (_, member) => (typeof member === 'bigint' ? rawJSON(String(member)) : member), indent);
}
