// Chooses the columns of a table of rows, and formats field values.
import { toJson } from '../../lib/json.js';

const COLUMNS_MAX = 5;
const CELL_CHARACTERS_MAX = 200;

/**
 * @param {{fields: Record<string, unknown>}[]} rows
 * @returns {string[]} the most frequent field names
 */
export function columnNames(rows) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const { fields } of rows) {
    for (const name of Object.keys(fields)) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].sort(([, a], [, b]) => b - a).slice(0, COLUMNS_MAX).map(([name]) => name);
}

/**
 * @param {Record<string, unknown>} fields
 * @param {string} name
 * @returns {string} the start of the value, or an empty string if the row lacks the field
 */
export function cellText(fields, name) {
  if (!Object.hasOwn(fields, name)) return '';
  const value = fields[name];
  const text = typeof value === 'string' ? value : toJson(value);
  return text.length > CELL_CHARACTERS_MAX ? `${text.slice(0, CELL_CHARACTERS_MAX)}…` : text;
}
