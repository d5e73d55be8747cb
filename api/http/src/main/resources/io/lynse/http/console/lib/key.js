// The API key stays in the tab's session storage. It is never part of a URL.
import { html, nothing } from '../vendor/lit-html.js';
import { showDialog } from './dialog.js';

const STORAGE_KEY = 'lynse.key';

/** @type {Promise<boolean> | undefined} */
let openPrompt;
let dismissed = false;

/** @returns {string | null} */
export function currentKey() {
  return sessionStorage.getItem(STORAGE_KEY);
}

/** @returns {boolean} */
export function hasKey() {
  return currentKey() !== null;
}

export function forgetKey() {
  sessionStorage.removeItem(STORAGE_KEY);
}

/**
 * Obtains another key after a 401. Concurrent requests share one dialog. If the user dismisses it, it stays closed
 * until `askForKey` is called.
 * @param {string | null} rejected the key that the request sent
 * @returns {Promise<boolean>} whether there is another key to try
 */
export async function replaceKey(rejected) {
  if (currentKey() !== rejected) return true;
  return dismissed ? false : askForKey();
}

/** @returns {Promise<boolean>} whether the user entered a key */
export function askForKey() {
  openPrompt ??= prompt().finally(() => (openPrompt = undefined));
  return openPrompt;
}

/** @returns {Promise<boolean>} */
async function prompt() {
  const rejection = html`
    <p class="notice critical" role="alert">
      The server rejected the key. Enter a key that the server was started with, such as its <code>--api-key</code>.
    </p>
  `;
  const form = await showDialog({
    title: 'API key required',
    body: html`
      ${hasKey() ? rejection : nothing}
      <label class="field">
        API key
        <input name="key" type="password" required autofocus autocomplete="current-password" pattern="[ -~]+"
          title="A key consists of printable ASCII characters.">
      </label>
      <p class="muted">The key is kept until you close this tab.</p>
    `,
    action: 'Sign in',
  });
  dismissed = form === null;
  if (form === null) return false;
  sessionStorage.setItem(STORAGE_KEY, String(form.get('key')).trim());
  dispatchEvent(new Event('keychange'));
  return true;
}
