// The Vectors page: the list of collections, or the indexes and rows of the collection that the URL names.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { get } from '../../lib/api.js';
import { poll } from '../../lib/poll.js';
import { errorState, loadingState } from '../../lib/states.js';
import { collectionFacts } from './collection-facts.js';
import { collectionList, PAGE_SIZE, readListView } from './collection-list.js';
import { indexTable } from './index-table.js';
import { qualifiedName, readQuery, splitName } from './query.js';
import { RowExplorer } from './row-explorer.js';
import { RowSource } from './row-source.js';

const POLL_MILLIS = 5000;

/**
 * @typedef {object} OpenCollection
 * @property {string} name
 * @property {RowExplorer} explorer
 * @property {import('./index-table.js').Description} [description]
 * @property {unknown} [error] why the description could not be read
 */

/**
 * @param {HTMLElement} root
 * @param {import('../../lib/route.js').Route} route
 */
export function mount(root, route) {
  /** @type {import('./collection-list.js').Listing | undefined} */
  let listing;
  let listedParams = '';
  /** @type {unknown} */
  let listError;
  /** @type {OpenCollection | undefined} */
  let opened;

  function listParams() {
    return opened ? splitName(opened.name) : { ...readListView(route.params), limit: PAGE_SIZE };
  }

  async function refresh() {
    const requested = JSON.stringify(listParams());
    listedParams = requested;
    try {
      const { data } = await get('/api/v1/collections', listParams(), route.signal);
      if (requested !== listedParams) return;
      listing = data;
      listError = undefined;
    } catch (error) {
      if (requested !== listedParams) return;
      listError = error;
    }
    if (!route.signal.aborted) draw();
    await describe();
  }

  async function describe() {
    const current = opened;
    if (!current || !listing?.collections.some((candidate) => qualifiedName(candidate) === current.name)) return;
    try {
      current.description = await new RowSource(splitName(current.name)).describe(route.signal);
      current.error = undefined;
      current.explorer.setDescription(current.description);
    } catch (error) {
      current.error = error;
    }
    if (!route.signal.aborted) draw();
  }

  function cancelRequests() {
    opened?.explorer.cancel();
  }

  function draw() {
    const failure = listError ? errorState(listError, refresh) : nothing;
    if (opened) {
      const { name, explorer, description, error } = opened;
      const collection = listing?.collections.find((candidate) => qualifiedName(candidate) === name);
      render(
        html`
          <h1 tabindex="-1"><a href="#/vectors">Collections</a> <span class="muted">›</span> ${name}</h1>
          ${failure} ${collection ? collectionFacts(collection) : nothing}
          ${collection && error && !listError ? errorState(error, describe) : nothing}
          ${collection && description ? indexTable(description, collection.rows) : nothing}
          ${explorer.element}
        `,
        root,
      );
      return;
    }
    /** @param {import('./collection-list.js').ListView} view */
    const show = (view) => route.navigate({ ...view, offset: view.offset || null }, { replace: true });
    const pending = listError ? nothing : loadingState();
    render(
      html`
        <h1 tabindex="-1">Collections</h1>
        ${failure} ${listing ? collectionList(listing, readListView(route.params), show) : pending}
      `,
      root,
    );
  }

  function followUrl() {
    const name = route.params.get('collection') || undefined;
    const hadFocus = root.contains(document.activeElement);
    if (name !== opened?.name) {
      cancelRequests();
      opened = name === undefined ? undefined : { name, explorer: new RowExplorer(splitName(name), route) };
      if (!opened) listing = undefined;
    }
    if (listedParams && listedParams !== JSON.stringify(listParams())) void refresh();
    draw();
    if (hadFocus && !root.contains(document.activeElement)) root.querySelector('h1')?.focus();
    void opened?.explorer.show(readQuery(route.params));
  }

  route.onChange(followUrl);
  route.signal.addEventListener('abort', cancelRequests);
  followUrl();
  void poll(refresh, POLL_MILLIS, route.signal);
}
