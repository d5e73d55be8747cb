// Lists of the user's recent input, which only the browser stores. With an API key, a history has the lifetime of the key:
// it ends with the tab.
import { hasKey } from './key.js';

const STORAGE_PREFIX = 'lynse.history';

const storage = () => (hasKey() ? sessionStorage : localStorage);

/** @template Entry */
export class InputHistory {
  #storageKey;
  #entriesMax;
  #identify;

  /**
   * @param {object} options
   * @param {string} options.suffix distinguishes this history in the browser's storage
   * @param {number} options.entriesMax
   * @param {(entry: Entry) => unknown[]} options.identify returns the strings that make an entry unique
   */
  constructor({ suffix, entriesMax, identify }) {
    this.#storageKey = STORAGE_PREFIX + suffix;
    this.#entriesMax = entriesMax;
    this.#identify = identify;
  }

  /** @returns {Entry[]} newest first, without malformed entries */
  read() {
    try {
      /** @type {Entry[]} */
      const entries = JSON.parse(storage().getItem(this.#storageKey) ?? '[]');
      return entries.filter((entry) => this.#identify(entry).every((part) => typeof part === 'string'));
    } catch {
      return [];
    }
  }

  /** @param {Entry} entry replaces an entry with the same identity */
  add(entry) {
    const identity = this.#identify(entry);
    const others = this.read().filter((other) => this.#identify(other).some((part, index) => part !== identity[index]));
    try {
      storage().setItem(this.#storageKey, JSON.stringify([entry, ...others].slice(0, this.#entriesMax)));
    } catch {
      // Full browser storage must not stop the user's action.
    }
  }

  clear() {
    storage().removeItem(this.#storageKey);
  }
}

/** Erases every history, including those of pages that have not been loaded. */
export function clearHistories() {
  for (const key of Object.keys(storage())) {
    if (key.startsWith(STORAGE_PREFIX)) storage().removeItem(key);
  }
}
