// The Requests page: an editor for API requests, with examples and a history. The URL selects only the examples. A request
// can write, so it is never taken from the URL, which another site could have written.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { get, post, send } from '../../lib/api.js';
import { link } from '../../lib/route.js';
import { errorState } from '../../lib/states.js';
import { splitName } from '../vectors/query.js';
import { RowSource } from '../vectors/row-source.js';
import { nativeExamples, qdrantExamples, starterExamples } from './examples.js';
import { HistoryPanel } from './history-panel.js';
import { QDRANT_PREFIX } from './http-request.js';
import { RequestBox } from './request-box.js';
import { lastDraft, recordRequest, saveDraft } from './request-history.js';

/**
 * @typedef {import('./examples.js').Example} Example
 * @typedef {{examples: Example[], offersQdrant: boolean, error?: unknown}} Offer
 */

/**
 * @param {HTMLElement} root
 * @param {import('../../lib/route.js').Route} route
 */
export function mount(root, route) {
  /** @type {string} the qualified name, or empty for the starter examples */
  let collection = '';
  /** @type {Offer | undefined} */
  let offer;
  /** Whether the editor has the user's text, which the first example must not replace. */
  let edited = false;
  const box = new RequestBox({
    onEdit(draft) {
      edited = true;
      saveDraft(draft, collection);
    },
    onSend(draft) {
      recordRequest(draft);
      panel.refresh();
    },
  });
  const panel = new HistoryPanel((draft) => box.choose(draft));

  /**
   * @param {string} api
   * @param {string} label
   */
  function exampleButtons(api, label) {
    const examples = offer?.examples.filter((example) => example.api === api) ?? [];
    if (examples.length === 0) return nothing;
    return html`
      <div class="row examples" role="group" aria-label=${label} data-api=${api}>
        <span class="muted">${label}</span>
        ${examples.map((example) => html`<button class="small truncate" @click=${() => box.choose(example)}>${example.title}</button>`)}
      </div>
    `;
  }

  function draw() {
    const source = collection
      ? html`These examples read <a href=${link('vectors', { collection })}>${collection}</a>. Other examples
          <a href=${link('requests')}>create a collection</a>.`
      : html`These examples create and search a small collection. For an existing collection, start from the
          <a href=${link('vectors')}>Vectors page</a>.`;
    render(
      html`
        <h1>Requests</h1>
        <div class="panes">
          <div class="stack">
            <section id="examples" class="card stack" aria-label="Examples">
              <p>${source}</p>
              ${exampleButtons('native', 'Native examples')} ${exampleButtons('qdrant', 'Qdrant examples')}
              ${offer?.offersQdrant === false
                ? html`<p class="muted">
                    Qdrant requests need <code>--qdrant-http-port</code>, and reach only the <code>--qdrant-database</code>.
                  </p>`
                : nothing}
              ${offer?.error ? errorState(offer.error, loadExamples) : nothing}
            </section>
            ${box.element}
          </div>
          ${panel.element}
        </div>
      `,
      root,
    );
  }

  function followUrl() {
    collection = route.params.get('collection') ?? '';
    const [saved] = lastDraft.read();
    edited = saved !== undefined && (collection === '' || saved.collection === collection);
    if (edited) box.setDraft(saved);
    void loadExamples();
  }

  async function loadExamples() {
    const requested = collection;
    offer = undefined;
    draw();
    const loaded = await (requested ? collectionOffer(splitName(requested), route.signal) : starterOffer(route.signal));
    if (route.signal.aborted || requested !== collection) return;
    offer = loaded;
    if (!edited && offer.examples.length > 0) box.setDraft(offer.examples[0]);
    draw();
  }

  route.onChange(followUrl);
  route.signal.addEventListener('abort', () => box.cancel());
  followUrl();
}

/**
 * @param {AbortSignal} signal
 * @returns {Promise<Offer>}
 */
async function starterOffer(signal) {
  // After any failure but a 404, the examples stay, and a request shows its own error.
  const response = await send(`${QDRANT_PREFIX}/`, { returnsErrors: true, signal }).catch(() => undefined);
  const offersQdrant = response?.status !== 404;
  return { examples: starterExamples().filter(({ api }) => offersQdrant || api !== 'qdrant'), offersQdrant };
}

/**
 * @param {import('../vectors/query.js').CollectionName} collection
 * @param {AbortSignal} signal
 * @returns {Promise<Offer>} after a failure, the examples that were loaded until then
 */
async function collectionOffer(collection, signal) {
  /** @type {Offer} */
  const offer = { examples: [], offersQdrant: true };
  const source = new RowSource(collection);
  try {
    // The examples also work without the values of a row.
    const [description, row] = await Promise.all([source.describe(signal), source.firstRow(signal).catch(() => undefined)]);
    offer.examples = nativeExamples(collection, description, row);
    offer.offersQdrant = description.qdrant_port !== null;
    if (offer.offersQdrant) offer.examples.push(...(await loadQdrantExamples(collection.name, signal)));
  } catch (error) {
    offer.error = error;
  }
  return offer;
}

/**
 * @param {string} collection
 * @param {AbortSignal} signal
 */
async function loadQdrantExamples(collection, signal) {
  const path = `/collections/${encodeURIComponent(collection)}`;
  const [info, page] = await Promise.all([
    get(QDRANT_PREFIX + path, {}, signal),
    post(`${QDRANT_PREFIX}${path}/points/scroll`, { limit: 1, with_vector: true, with_payload: false }, signal),
  ]);
  return qdrantExamples(path, info.result.config.params, page.result.points[0]?.vector);
}
