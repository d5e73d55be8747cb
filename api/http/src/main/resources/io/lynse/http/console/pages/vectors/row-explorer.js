// Runs the query in the URL against one collection, and shows the form and the result.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { formatCount, formatDuration } from '../../lib/format.js';
import { link } from '../../lib/route.js';
import { emptyState, errorState, loadingState } from '../../lib/states.js';
import { planTable } from './plan.js';
import { QueryForm } from './query-form.js';
import { queryParams } from './query.js';
import { inputProblem, toRequest } from './request.js';
import { formatId } from './row-id.js';
import { RowSource } from './row-source.js';
import { RowTable } from './row-table.js';

/** @typedef {import('./query.js').Query} Query */

export class RowExplorer {
  element = document.createElement('div');
  #results = document.createElement('section');
  #form = new QueryForm((query) => this.#submit(query));
  #running = new AbortController();
  /**
   * The cursors of the pages that were visited in sequence from the first page. A cursor only leads forward, so a page
   * that was opened from a link has no known predecessor.
   * @type {{where: string, pages: {cursor: string, offset: number}[]}}
   */
  #trail = { where: '', pages: [{ cursor: '', offset: 0 }] };
  #collection;
  #source;
  #route;

  /**
   * @param {import('./query.js').CollectionName} collection
   * @param {import('../../lib/route.js').Route} route
   */
  constructor(collection, route) {
    this.#collection = collection;
    this.#source = new RowSource(collection);
    this.#route = route;
    this.#results.id = 'results';
    this.#results.className = 'card stack';
    this.#results.ariaLabel = 'Results';
    this.#results.tabIndex = -1;
    this.element.className = 'stack';
    this.element.append(this.#form.element, this.#results);
    render(loadingState(), this.#results);
  }

  /** @param {import('./index-table.js').Description} description */
  setDescription({ spaces, properties }) {
    this.#form.offer(spaces, Boolean(properties.embed_field));
  }

  /** Cancels the requests in progress. */
  cancel() {
    this.#running.abort();
  }

  /** @param {Query} query */
  async show(query) {
    this.cancel();
    this.#running = new AbortController();
    const { signal } = this.#running;
    this.#form.setQuery(query);
    const checked = toRequest(query);
    if ('problem' in checked) {
      this.#reject(checked.problem);
      return;
    }
    // The previous result stays visible, and dimmed, so that the layout does not jump.
    this.#results.ariaBusy = 'true';
    try {
      const result = await this.#source.run(checked.request, signal);
      if (signal.aborted) return;
      const table = new RowTable(result, {
        readVector: (id) => this.#source.vector(id, query.using, signal),
        similarLink: (id) =>
          link('vectors', queryParams(this.#collection, { ...query, mode: 'row', input: formatId(id) })),
      });
      const heading = 'scoreKind' in result ? hitsHeading(result) : this.#pageHeading(query, result);
      this.#display(html`${heading}${result.rows.length > 0 ? table.element : noRows(query)}`);
    } catch (error) {
      if (signal.aborted) return;
      const problem = inputProblem(error, checked.request);
      if (problem) this.#reject(problem);
      else this.#display(errorState(error, () => this.show(query)));
    }
  }

  /** @param {Query} query */
  #submit(query) {
    const checked = toRequest(query);
    if ('problem' in checked) this.#reject(checked.problem);
    else this.#route.navigate(queryParams(this.#collection, query));
  }

  /** @param {import('./request.js').InputProblem} problem */
  #reject(problem) {
    this.cancel();
    this.#display(emptyState('No result', 'Correct the marked input, and submit it again.'));
    this.#form.showProblem(problem);
  }

  /**
   * Replaces the result. If that removes or disables the focused control, the focus moves to the result.
   * @param {unknown} content
   */
  #display(content) {
    const focused = this.#results.contains(document.activeElement) ? document.activeElement : null;
    render(content, this.#results);
    this.#results.ariaBusy = 'false';
    if (focused && (!focused.isConnected || focused.matches(':disabled'))) this.#results.focus();
  }

  /**
   * @param {Query} query
   * @param {import('./row-source.js').Page} page
   */
  #pageHeading(query, { rows, matches, nextCursor }) {
    if (query.cursor === '' && rows.length === 0) return nothing;
    if (this.#trail.where !== query.where) this.#trail = { where: query.where, pages: [{ cursor: '', offset: 0 }] };
    const { pages } = this.#trail;
    const position = pages.findIndex(({ cursor }) => cursor === query.cursor);
    const offset = pages[position]?.offset;
    if (position >= 0 && nextCursor !== null) pages[position + 1] = { cursor: nextCursor, offset: offset + rows.length };
    const range =
      position >= 0 && rows.length > 0
        ? `Rows ${formatCount(offset + 1)}–${formatCount(offset + rows.length)} of ${formatCount(matches)}`
        : `${formatCount(rows.length)} of ${formatCount(matches)} rows`;
    /** @type {(title: string, cursor: string | null) => unknown} */
    const button = (title, cursor) => html`
      <button class="small" ?disabled=${cursor === null} @click=${() => this.#submit({ ...query, cursor: cursor ?? '' })}
      >${title}</button>
    `;
    return html`
      <div class="row">
        <p id="result-summary" class="grow" role="status">${range}</p>
        ${button('First', query.cursor === '' ? null : '')}
        ${button('Previous', pages[position - 1]?.cursor ?? null)}
        ${button('Next', nextCursor)}
      </div>
    `;
  }
}

/** @param {import('./row-source.js').Hits} hits */
function hitsHeading({ rows, scoreKind, elapsedMillis, plan }) {
  return html`
    <p id="result-summary" class="row" role="status">
      <span title="The time includes the network round trip.">
        ${formatCount(rows.length)} ${rows.length === 1 ? 'hit' : 'hits'} in ${formatDuration(elapsedMillis)}
      </span>
      <span class="muted">Score: ${scoreKind.name}, ${scoreKind.order} is nearer</span>
    </p>
    ${planTable(plan)}
  `;
}

/** @param {Query} query */
function noRows({ mode, where, cursor }) {
  if (mode === 'text') {
    return emptyState('No row matches', 'Text search finds whole words in string fields. It stems them only if the collection has a language.');
  }
  if (mode === 'browse' && cursor !== '') return emptyState('This page has no rows');
  if (where.trim() !== '') {
    return emptyState('No row matches the filter', 'Field names are case-sensitive, and a string needs single quotes.');
  }
  if (mode !== 'browse') {
    return emptyState('No row matches', 'A search returns only rows that have the vector. Sparse vectors must also share an index.');
  }
  return emptyState('The collection has no rows', html`Add rows with <code>lynse import</code> or the Python client.`);
}
