// The Vectors page: the list of collections, or the rows of the collection that the URL names.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { get } from '../../lib/api.js';
import { poll } from '../../lib/poll.js';
import { errorState, loadingState } from '../../lib/states.js';
import { collectionFacts } from './collection-facts.js';
import { collectionList } from './collection-list.js';
import { qualifiedName, readQuery, splitName } from './query.js';
import { RowExplorer } from './row-explorer.js';

const POLL_MILLIS = 5000;

/**
 * @param {HTMLElement} root
 * @param {import('../../lib/route.js').Route} route
 */
export function mount(root, route) {
  /** @type {import('./collection-facts.js').Collection[] | undefined} */
  let collections;
  /** @type {unknown} */
  let listError;
  /** @type {{name: string, explorer: RowExplorer} | undefined} */
  let opened;

  async function refresh() {
    try {
      collections = (await get('/api/v1/collections', {}, route.signal)).data.collections;
      listError = undefined;
    } catch (error) {
      listError = error;
    }
    if (!route.signal.aborted) draw();
  }

  function draw() {
    const failure = listError ? errorState(listError, refresh) : nothing;
    if (opened) {
      const { name, explorer } = opened;
      const collection = collections?.find((candidate) => qualifiedName(candidate) === name);
      render(
        html`
          <h1 tabindex="-1"><a href="#/vectors">Collections</a> <span class="muted">›</span> ${name}</h1>
          ${failure} ${collection ? collectionFacts(collection) : nothing} ${explorer.element}
        `,
        root,
      );
      return;
    }
    /** @param {string} filter */
    const setFilter = (filter) => route.navigate({ filter }, { replace: true });
    const pending = listError ? nothing : loadingState();
    render(
      html`
        <h1 tabindex="-1">Collections</h1>
        ${failure} ${collections ? collectionList(collections, route.params.get('filter') ?? '', setFilter) : pending}
      `,
      root,
    );
  }

  function followUrl() {
    const name = route.params.get('collection') || undefined;
    const hadFocus = root.contains(document.activeElement);
    if (name !== opened?.name) {
      opened?.explorer.cancel();
      opened = name === undefined ? undefined : { name, explorer: new RowExplorer(splitName(name), route) };
    }
    draw();
    if (hadFocus && !root.contains(document.activeElement)) root.querySelector('h1')?.focus();
    void opened?.explorer.show(readQuery(route.params));
  }

  route.onChange(followUrl);
  route.signal.addEventListener('abort', () => opened?.explorer.cancel());
  followUrl();
  void poll(refresh, POLL_MILLIS, route.signal);
}
