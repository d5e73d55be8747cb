import { ApiError } from '../../lib/api.js';
import { currentKey } from '../../lib/key.js';

const TIMEOUT_SECONDS = 8;

/**
 * The latest response of a polled route. A failed request keeps the previous value.
 * @template T
 */
export class Feed {
  /** @type {T | null} */
  value = null;
  /**
   * The error of the latest request, or null if it succeeded.
   * @type {unknown}
   */
  error = null;
  /** The time of the last successful request, in milliseconds since 1970. */
  loadedAt = 0;
  #requests = 0;
  #load;

  /** @param {(signal: AbortSignal, previous: T | null) => Promise<T>} load */
  constructor(load) {
    this.#load = load;
  }

  /**
   * Loads the value again. If requests overlap, the last one to start wins.
   * @param {AbortSignal} signal
   * @returns {Promise<void>}
   */
  async refresh(signal) {
    const request = ++this.#requests;
    const key = currentKey();
    const timeout = AbortSignal.timeout(TIMEOUT_SECONDS * 1000);
    try {
      const value = await this.#load(AbortSignal.any([signal, timeout]), this.value);
      if (request !== this.#requests) return;
      this.value = value;
      this.error = null;
      this.loadedAt = Date.now();
    } catch (error) {
      if (request !== this.#requests) return;
      // The timeout also expires while the user types an API key.
      if (timeout.aborted && key !== currentKey()) await this.refresh(signal);
      else this.error = timeout.aborted && !(error instanceof ApiError) ? timeoutError() : error;
    }
  }
}

/** @returns {ApiError} */
function timeoutError() {
  const advice = 'Check its load and the network, or open the console on another node.';
  return new ApiError(0, 'timeout', `The server did not respond within ${TIMEOUT_SECONDS} seconds.`, advice);
}
