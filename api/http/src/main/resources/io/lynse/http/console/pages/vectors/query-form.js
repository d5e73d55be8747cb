// The form that browses or searches a collection. It shows an error below the input that caused it.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { BROWSE_ALL, usesChosenVector } from './query.js';
import { VECTOR_FORMS } from './request.js';
import { spaceTitle } from './vector-spaces.js';

/**
 * @typedef {import('./query.js').Mode} Mode
 * @typedef {import('./query.js').Query} Query
 * @typedef {import('./request.js').InputProblem} InputProblem
 * @typedef {import('./vector-spaces.js').VectorSpace} VectorSpace
 */

/** @type {Record<Mode, {title: string, label?: string, placeholder?: string}>} */
const MODES = {
  browse: { title: 'Browse' },
  row: { title: 'By row', label: 'Row id', placeholder: '7, or "7" for a string id' },
  vector: { title: 'By vector', label: 'Query vector' },
  text: { title: 'By text', label: 'Text', placeholder: 'Words to find in the fields' },
  meaning: { title: 'By meaning', label: 'Text', placeholder: 'A question or a description' },
  hybrid: { title: 'Hybrid', label: 'Text', placeholder: 'Words to find in the fields' },
};

export class QueryForm {
  element = document.createElement('form');
  #draft = BROWSE_ALL;
  #embeds = false;
  /** @type {VectorSpace[]} */
  #spaces = [];
  /**
   * The input of each mode, so that a change of mode loses nothing.
   * @type {Map<Mode, string>}
   */
  #inputs = new Map();
  /** @type {InputProblem | null} */
  #problem = null;

  /** @param {(query: Query) => void} submit */
  constructor(submit) {
    this.element.className = 'card stack';
    this.element.addEventListener('submit', (event) => {
      event.preventDefault();
      submit({ ...this.#draft, cursor: '' });
    });
  }

  /** @param {Query} query */
  setQuery(query) {
    this.#draft = query;
    this.#problem = null;
    this.#render();
  }

  /**
   * @param {VectorSpace[]} spaces
   * @param {boolean} embeds whether the collection has an `embed_field`, which a search by meaning needs
   */
  offer(spaces, embeds) {
    this.#spaces = spaces;
    this.#embeds = embeds;
    this.#render();
  }

  /** @param {InputProblem} problem */
  showProblem(problem) {
    this.#problem = problem;
    this.#render();
    /** @type {HTMLElement | null} */ (this.element.querySelector('[aria-invalid="true"]'))?.focus();
  }

  /** @param {Mode} mode */
  #selectMode(mode) {
    this.#inputs.set(this.#draft.mode, this.#draft.input);
    this.setQuery({ ...this.#draft, mode, input: this.#inputs.get(mode) ?? '' });
    if (mode === 'browse') this.element.requestSubmit();
    else /** @type {HTMLElement | null} */ (this.element.querySelector('#input'))?.focus();
  }

  /** @param {string} using */
  #selectVector(using) {
    this.setQuery({ ...this.#draft, using });
    const { mode, input } = this.#draft;
    // A typed vector rarely fits another vector, so the user submits that search.
    if (mode === 'browse' || (mode === 'row' && input !== '')) this.element.requestSubmit();
  }

  #render() {
    const { mode, using } = this.#draft;
    const space = using === '' ? this.#spaces[0] : this.#spaces.find(({ key }) => key === using);
    const { label, placeholder = VECTOR_FORMS[space?.kind ?? 'dense'] } = MODES[mode];
    const nearPlaceholder = this.#embeds ? 'Leave empty to search by the meaning of the text' : '7, or [0.1, 0.2, 0.3]';
    const offered = /** @type {Mode[]} */ (Object.keys(MODES)).filter((name) => name !== 'meaning' || this.#embeds || name === mode);
    render(
      html`
        <div class="row" role="group" aria-label="Mode">
          ${offered.map(
            (name) => html`
              <button type="button" aria-pressed=${name === mode} @click=${() => this.#selectMode(name)}
              >${MODES[name].title}</button>
            `,
          )}
        </div>
        ${label ? this.#field('input', label, placeholder) : nothing}
        ${this.#problemNotice('input')}
        ${mode === 'hybrid' ? this.#field('near', 'Row id or vector', nearPlaceholder) : nothing}
        ${this.#problemNotice('near')}
        <div class="row options">
          ${usesChosenVector(mode) ? this.#vectorChoice(space) : nothing}
          ${this.#field('where', 'Filter', "year >= 2025 AND tags CONTAINS 'red'")}
          ${label ? this.#field('k', 'k', '') : nothing}
          <button class="primary" type="submit">${label ? 'Search' : 'Apply'}</button>
        </div>
        ${this.#problemNotice('using')} ${this.#problemNotice('where')} ${this.#problemNotice('k')}
      `,
      this.element,
    );
  }

  /** @param {VectorSpace | undefined} chosen is undefined if the URL names an unknown vector */
  #vectorChoice(chosen) {
    const { using } = this.#draft;
    if (using === '' && this.#spaces.length < 2) return nothing;
    const invalid = this.#problem?.field === 'using';
    const options = this.#spaces.map((space) => ({ key: space.key, title: spaceTitle(space) }));
    if (!chosen) options.unshift({ key: using, title: using });
    const selected = chosen?.key ?? using;
    /** @param {{target: HTMLSelectElement}} event */
    const choose = ({ target }) => this.#selectVector(target.value);
    return html`
      <label class="field using">
        Vector
        <select id="using" aria-invalid=${invalid} aria-describedby=${invalid ? 'using-problem' : nothing} @change=${choose}>
          ${options.map(({ key, title }) => html`<option value=${key} .selected=${key === selected}>${title}</option>`)}
        </select>
      </label>
    `;
  }

  /**
   * @param {InputProblem['field']} name
   * @param {string} label
   * @param {string} placeholder
   */
  #field(name, label, placeholder) {
    const invalid = this.#problem?.field === name;
    /** @param {{target: HTMLInputElement}} event */
    const edit = ({ target }) => {
      this.#draft = { ...this.#draft, [name]: target.value };
      this.#render();
    };
    return html`
      <label class="field ${name}">
        ${label}
        <input id=${name} class="mono" autocomplete="off" autocapitalize="off" spellcheck="false"
          placeholder=${placeholder} aria-invalid=${invalid} aria-describedby=${invalid ? `${name}-problem` : nothing}
          .value=${this.#draft[name]} @input=${edit}>
      </label>
    `;
  }

  /** @param {InputProblem['field']} name */
  #problemNotice(name) {
    if (this.#problem?.field !== name) return nothing;
    const { message, advice, excerpt } = this.#problem;
    return html`
      <div id="${name}-problem" class="notice critical" role="alert">
        <strong>${message}</strong>
        ${excerpt ? html`<pre>${excerpt.before}<mark>${excerpt.at}</mark>${excerpt.after}</pre>` : nothing}
        ${advice ? html`<div>${advice}</div>` : nothing}
      </div>
    `;
  }
}
