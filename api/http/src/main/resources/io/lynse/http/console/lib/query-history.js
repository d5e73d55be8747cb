// The log queries that the user has run.
import { InputHistory } from './history.js';

/** @typedef {{q: string, from: string, to: string, time: number}} HistoryEntry `time` is in epoch milliseconds. */

/** @type {InputHistory<HistoryEntry>} */
const queries = new InputHistory({ suffix: '', entriesMax: 50, identify: ({ q }) => [q] });

/** @returns {HistoryEntry[]} newest first */
export function readHistory() {
  return queries.read();
}

/** @param {HistoryEntry} entry replaces an entry with the same query */
export function addToHistory(entry) {
  queries.add(entry);
}

export function clearHistory() {
  queries.clear();
}
