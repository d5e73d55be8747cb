// Which pages the API key may use. This only shapes the navigation, because the server checks every request.
import { ApiError, get } from './api.js';

/**
 * @typedef {object} Key
 * @property {string[]} roles
 * @property {boolean} limited
 * @property {boolean} has_streams
 * @property {boolean} has_databases
 * @property {string} [display_name] exists for a token
 */

/** @type {Record<string, (key: Key) => boolean>} */
const RULES = {
  cluster: (key) => key.roles.includes('monitor') || (key.roles.includes('read') && !key.limited),
  logs: (key) => key.roles.includes('read') && key.has_streams,
  alerts: (key) => key.roles.includes('admin') && !key.limited,
  vectors: (key) => key.roles.includes('read') && key.has_databases,
  requests: (key) => key.roles.includes('read') && key.has_databases,
  queries: (key) => key.roles.includes('read'),
  usage: () => true,
};

/** @type {Key | undefined} */
let current;

/**
 * Loads the description of the key. After any failure but a refusal, every page is offered, and shows its own error.
 * @returns {Promise<ApiError | undefined>} the refusal, if the credential is valid but has no rights
 */
export async function loadAccess() {
  try {
    current = (await get('/api/v1/key')).data;
  } catch (error) {
    current = undefined;
    if (error instanceof ApiError && error.status === 403) return error;
  }
  return undefined;
}

/** @returns {string | undefined} the user's name, as the server reads it from the token */
export function displayName() {
  return current?.display_name;
}

/** @param {string} role */
export function hasRole(role) {
  return current === undefined || current.roles.includes(role);
}

/** @param {string} page */
export function mayOpen(page) {
  return current === undefined || RULES[page](current);
}
