import { html, nothing, render } from '../../vendor/lit-html.js';
import { errorLocation } from './pipeline.js';

/** The text area for the query, and the server's error for that query. */
export class QueryBox {
  input = document.createElement('textarea');
  problem = document.createElement('div');
  #onRun;

  /** @param {() => void} onRun */
  constructor(onRun) {
    this.#onRun = onRun;
    Object.assign(this.input, { id: 'log-query', className: 'mono', rows: 1, spellcheck: false, ariaLabel: 'Query' });
    this.input.autocapitalize = 'off';
    this.input.placeholder = 'from * level=error | stats count by host';
    this.input.setAttribute('aria-describedby', 'query-error');
    this.input.addEventListener('keydown', (event) => {
      if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      onRun();
    });
    Object.assign(this.problem, { id: 'query-error', className: 'notice critical stack', role: 'alert', hidden: true });
  }

  clearProblem() {
    this.input.ariaInvalid = null;
    this.problem.hidden = true;
  }

  /**
   * @param {string} query
   * @param {import('./requests.js').QueryProblem} problem
   */
  showProblem(query, { message, suggestion }) {
    const place = errorLocation(query, message);
    const word = /^Did you mean '?(\w+)'?\?/.exec(suggestion ?? '')?.[1];
    const correct = () => {
      this.input.value = `${place?.before}${word}${place?.after}`;
      this.input.focus();
      this.#onRun();
    };
    this.input.ariaInvalid = 'true';
    this.problem.hidden = false;
    render(
      html`
        <strong>${message}</strong>
        ${place ? html`<pre>${place.before}<mark>${place.marked || ' '}</mark>${place.after}</pre>` : nothing}
        <div class="row">
          ${suggestion}
          ${place && word ? html`<button type="button" class="small" @click=${correct}>Use ${word}</button>` : nothing}
        </div>
      `,
      this.problem,
    );
    if (place && this.input.value === query) this.input.setSelectionRange(place.before.length, place.before.length);
  }
}
