// A page keeps its state in the URL's fragment, such as #/logs?q=error, so that links and the back button work.

/**
 * @param {string} hash
 * @returns {{name: string, params: URLSearchParams}}
 */
export function parseLocation(hash) {
  const [, name = '', query = ''] = /^#\/?([^?]*)\??(.*)$/s.exec(hash) ?? [];
  return { name, params: new URLSearchParams(query) };
}

/** @typedef {Record<string, string | number | null | undefined>} Params */

/**
 * Encodes parameters as a query string with its question mark, and omits the empty ones.
 * @param {Params} params
 * @returns {string}
 */
export function queryString(params) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    if (value !== undefined && value !== null && value !== '') query.set(name, String(value));
  }
  return query.size > 0 ? `?${query}` : '';
}

/**
 * @param {string} page
 * @param {Params} [params]
 * @returns {string} the `href` of a page
 */
export function link(page, params = {}) {
  return `#/${page}${queryString(params)}`;
}

/** The URL parameters and the lifetime of the open page. */
export class Route {
  #lifetime = new AbortController();
  /** @type {((params: URLSearchParams) => void)[]} */
  #listeners = [];

  /**
   * @param {string} page
   * @param {URLSearchParams} params
   */
  constructor(page, params) {
    this.page = page;
    this.params = params;
    /** Is aborted when the user leaves the page. */
    this.signal = this.#lifetime.signal;
  }

  /**
   * Calls the listener after each `navigate`, link within the page, and use of the back button.
   * @param {(params: URLSearchParams) => void} listener
   */
  onChange(listener) {
    this.#listeners.push(listener);
  }

  /**
   * Replaces all parameters. The listeners are called even if the parameters are unchanged.
   * @param {Params} params
   * @param {{replace?: boolean}} [options] `replace` adds no history entry
   */
  navigate(params, { replace = false } = {}) {
    const target = link(this.page, params);
    if (replace || target === location.hash) history.replaceState(null, '', target);
    else history.pushState(null, '', target);
    this.update(parseLocation(target).params);
  }

  /** @param {URLSearchParams} params */
  update(params) {
    this.params = params;
    for (const listener of this.#listeners) listener(params);
  }

  close() {
    this.#lifetime.abort();
  }
}
