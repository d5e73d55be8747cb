// The requests that the user has sent, and the text of the editor. Headers are never stored.
import { InputHistory } from '../../lib/history.js';
import { currentKey } from '../../lib/key.js';

/** @typedef {import('./http-request.js').Draft} Draft */

/** With this limit, a full history takes less than half of the browser's storage. */
const REQUEST_CHARS_MAX = 40_000;
const CREDENTIAL = /["?&](api[-_]?key|access_token|authorization|password|secret)("\s*:|=)/i;

/** @type {<Entry extends Draft>(entry: Entry) => string[]} */
const identify = ({ api, method, path, body }) => [api, method, path, body];

/** @type {InputHistory<Draft & {time: number}>} `time` is in epoch milliseconds. */
export const sentRequests = new InputHistory({ suffix: '.requests', entriesMax: 50, identify });

/** @type {InputHistory<Draft & {collection: string}>} `collection` is the one whose examples were shown. */
export const lastDraft = new InputHistory({ suffix: '.draft', entriesMax: 1, identify });

/**
 * @param {Draft} draft
 * @returns {string | undefined} why the browser must not store the request
 */
export function storageRefusal({ path, body }) {
  if (path.length + body.length > REQUEST_CHARS_MAX) return 'it is too large';
  const key = currentKey();
  const keyForms = key ? [key, encodeURIComponent(key), JSON.stringify(key).slice(1, -1)] : [];
  const hasCredential = [path, body].some((text) => CREDENTIAL.test(text) || keyForms.some((form) => text.includes(form)));
  return hasCredential ? 'it appears to contain a key or a password' : undefined;
}

/** @param {Draft} draft */
export function recordRequest({ api, method, path, body }) {
  const request = { api, method, path: path.trim(), body: method === 'GET' ? '' : body };
  if (!storageRefusal(request)) sentRequests.add({ ...request, time: Date.now() });
}

/**
 * @param {Draft} draft
 * @param {string} collection
 */
export function saveDraft(draft, collection) {
  if (storageRefusal(draft)) lastDraft.clear();
  else lastDraft.add({ ...draft, collection });
}
