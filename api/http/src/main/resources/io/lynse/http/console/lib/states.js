// Templates for the loading, empty and error states that every page needs.
import { html, nothing } from '../vendor/lit-html.js';
import { mayOpen } from './access.js';
import { ApiError } from './api.js';
import { askForKey, offersSignIn } from './key.js';

/** @param {string} [text] */
export function loadingState(text = 'Loading…') {
  return html`<p class="state loading" role="status">${text}</p>`;
}

/**
 * @param {string} title
 * @param {unknown} [hint] text or a template that says how to get content
 */
export function emptyState(title, hint = nothing) {
  return html`<div class="state empty"><strong>${title}</strong><div>${hint}</div></div>`;
}

/**
 * @param {unknown} error
 * @param {() => unknown} [retry]
 */
export function errorState(error, retry) {
  const details = error instanceof ApiError ? error : undefined;
  const enterKey = async () => (await askForKey(details?.status === 401)) && location.reload();
  const needsKey = details?.status === 401 || details?.status === 403;
  return html`
    <div class="notice critical row" role="alert">
      <div class="grow">
        <strong>${error instanceof Error ? error.message : String(error)}</strong>
        ${details?.suggestion ? html`<div>${details.suggestion}</div>` : nothing}
      </div>
      ${needsKey ? html`<button @click=${enterKey}>${offersSignIn() ? 'Sign in' : 'Enter a key'}</button>` : nothing}
      ${retry && !needsKey ? html`<button @click=${retry}>Retry</button>` : nothing}
    </div>
  `;
}

/** Says where to find the cause of an unavailable shard group. */
export function causeHint() {
  return mayOpen('cluster') ? html`The <a href="#/cluster">Cluster page</a> shows the cause.` : 'Ask an operator for the cause.';
}

/**
 * @param {string} text
 * @param {'good' | 'warning' | 'critical' | 'info' | 'neutral'} [tone]
 */
export function badge(text, tone = 'neutral') {
  return html`<span class="badge ${tone}">${text}</span>`;
}
