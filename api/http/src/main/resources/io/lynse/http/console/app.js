// The entry point: renders the navigation, and mounts the page that the URL names.
import { html, nothing, render } from './vendor/lit-html.js';
import { displayName, loadAccess, mayOpen } from './lib/access.js';
import { clearHistories } from './lib/history.js';
import { askForKey, currentSession, hasKey, signOut, startSession } from './lib/key.js';
import { link, parseLocation, Route } from './lib/route.js';
import { emptyState, errorState, loadingState } from './lib/states.js';
import { applyTheme, currentTheme, toggleTheme } from './lib/theme.js';

/**
 * A page renders into `root`. It stops its work when `route.signal` is aborted.
 * @typedef {{mount: (root: HTMLElement, route: Route) => unknown}} PageModule
 */

/** @type {{name: string, title: string, load: () => Promise<PageModule>}[]} */
const PAGES = [
  { name: 'cluster', title: 'Cluster', load: () => import('./pages/cluster/page.js') },
  { name: 'logs', title: 'Logs', load: () => import('./pages/logs/page.js') },
  { name: 'alerts', title: 'Alerts', load: () => import('./pages/alerts/page.js') },
  { name: 'vectors', title: 'Vectors', load: () => import('./pages/vectors/page.js') },
  { name: 'requests', title: 'Requests', load: () => import('./pages/requests/page.js') },
  { name: 'queries', title: 'Queries', load: () => import('./pages/queries/page.js') },
  { name: 'usage', title: 'Usage', load: () => import('./pages/usage/page.js') },
];

const header = /** @type {HTMLElement} */ (document.getElementById('top'));
const main = /** @type {HTMLElement} */ (document.getElementById('main'));

/** @type {Route | undefined} */
let route;
/** @type {typeof PAGES} the pages that the key may use */
let pages = [];

function renderHeader() {
  const otherTheme = currentTheme() === 'dark' ? 'Light' : 'Dark';
  render(
    html`
      <button class="skip" @click=${() => main.focus()}>Skip to content</button>
      <a class="brand" href="#/"><img src="icon.svg" alt="" width="24" height="24"><span>Lynse</span></a>
      <nav aria-label="Pages">
        ${pages.map(
          ({ name, title }) =>
            html`<a href="#/${name}" aria-current=${name === route?.page ? 'page' : nothing}>${title}</a>`,
        )}
      </nav>
      ${user()}
      ${hasKey() ? html`<button id="sign-out" class="quiet" @click=${leave}>Sign out</button>` : nothing}
      <button id="theme" class="quiet" aria-label="${otherTheme} theme" @click=${toggleTheme}>${otherTheme}</button>
    `,
    header,
  );
}

function user() {
  const session = currentSession();
  if (!session) return nothing;
  const signIn = async () => (await askForKey()) && location.reload();
  if (session.expired) return html`<button id="expired" @click=${signIn}>Session expired</button>`;
  const name = session.userName ?? displayName() ?? '';
  return html`<span id="user" class="truncate" title=${name}>${name}</span>`;
}

function leave() {
  clearHistories();
  // The provider may be slow to respond, and the data must not stay on the screen.
  closePage(loadingState('Signing out…'));
  return signOut();
}

/** @param {unknown} content replaces the open page */
function closePage(content) {
  route?.close();
  route = undefined;
  pages = [];
  renderHeader();
  const root = document.createElement('div');
  render(content, root);
  main.replaceChildren(root);
}

async function showPage() {
  if (!pages.length) return;
  const { name } = parseLocation(location.hash);
  const page = pages.find((candidate) => candidate.name === name) ?? pages[0];
  if (name !== '' && name !== page.name) history.replaceState(null, '', link(page.name));
  const { params } = parseLocation(location.hash);
  if (route?.page === page.name) {
    route.update(params);
    return;
  }
  route?.close();
  const opened = new Route(page.name, params);
  route = opened;
  document.title = `${page.title} · Lynse`;
  renderHeader();

  const placeholder = document.createElement('div');
  render(loadingState(), placeholder);
  main.replaceChildren(placeholder);
  try {
    const module = await page.load();
    if (opened.signal.aborted) return;
    const root = document.createElement('div');
    root.className = `page page-${page.name}`;
    main.replaceChildren(root);
    module.mount(root, opened);
  } catch (error) {
    if (opened.signal.aborted) return;
    render(errorState(error, () => location.reload()), placeholder);
    main.replaceChildren(placeholder);
  }
}

async function applyKey() {
  const refusal = await loadAccess();
  if (refusal) {
    const hint = 'Ask an operator for access, and then sign out and sign in again.';
    closePage(html`${errorState(refusal)}${emptyState('You have no access to this server', hint)}`);
    return;
  }
  pages = PAGES.filter(({ name }) => mayOpen(name));
  renderHeader();
  if (!route || !mayOpen(route.page)) await showPage();
}

applyTheme();
renderHeader();
addEventListener('hashchange', showPage);
addEventListener('themechange', renderHeader);
addEventListener('keychange', applyKey);
addEventListener('sessionchange', renderHeader);
startSession().finally(applyKey);
