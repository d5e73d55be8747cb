// Validates the request of the request box, and writes it as a curl command.

/**
 * @typedef {{api: string, method: string, path: string, body: string}} Draft `api` is `native` or `qdrant`.
 * @typedef {{method: string, path: string, text?: string}} HttpRequest The path is that of the HTTP port.
 */

export const QDRANT_PREFIX = '/api/v1/qdrant';

/**
 * The body stays as typed, because parsing would round 64-bit ids and turn 1.0 into an integer.
 * @param {Draft} draft
 * @returns {HttpRequest}
 * @throws {Error} if the path or the body is invalid
 */
export function toHttpRequest({ api, method, path: typed, body }) {
  const path = typed.trim();
  // A dot segment could leave a proxy's path prefix, and take the key to another service.
  if (!/^\/(?!\/)[^\\#\p{Cc}]*$/u.test(path) || /\/(\.|%2e){2}(\/|$)/i.test(path.split('?')[0])) {
    throw new Error('The path must start with one slash. It cannot contain a host, "..", "#" or a backslash.');
  }
  const text = method === 'GET' || body.trim() === '' ? undefined : body;
  try {
    if (text !== undefined) JSON.parse(text);
  } catch (error) {
    throw new Error(`The body is not valid JSON: ${/** @type {Error} */ (error).message}`, { cause: error });
  }
  return { method, path: api === 'qdrant' ? QDRANT_PREFIX + path : path, text };
}

/**
 * Returns a command for a POSIX shell. It reads the key from the environment.
 * @param {HttpRequest} request
 * @param {URL} url
 * @param {boolean} needsKey
 */
export function curlCommand({ method, text }, url, needsKey) {
  // Without -g, curl expands brackets and braces in a URL.
  const lines = [`curl${/[[\]{}]/.test(url.href) ? ' -g' : ''} -X ${method} ${quote(url.href)}`];
  if (needsKey) lines.push('-H "Authorization: Bearer $LYNSE_API_KEY"');
  if (text !== undefined) lines.push("-H 'Content-Type: application/json'", `-d ${quote(text)}`);
  return lines.join(' \\\n  ');
}

/** @param {string} word */
function quote(word) {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/**
 * Indents JSON without changing a token. An array of numbers stays on one line.
 * @param {string} json
 */
export function indentJson(json) {
  let depth = 0;
  const newline = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, 32)))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?|\[[-+\d.eE,]*\]|\{\}|[[\]{},:]|\s+/g, (token) => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') {
      depth--;
      return newline() + token;
    }
    if (token === '{' || token === '[' || token === ',') return token + newline();
    if (token === ':') return ': ';
    return token.startsWith('[') ? token.replaceAll(',', ', ') : token.trim();
  });
}
