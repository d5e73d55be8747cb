import { html, nothing, render } from '../../vendor/lit-html.js';
import { commonLabels, labelNames } from './label-set.js';
import { fieldNames, isFilterable } from './rows.js';

/** @typedef {import('./url-state.js').Layout} Layout */

const CHOICES_MAX = 200;

/** The bar above a table of events. It shows the labels that all rows share, and lets the user change the layout. */
export class TableTools {
  element = document.createElement('div');
  #menu = document.createElement('details');
  #onLayout;

  /** @param {(change: Partial<Layout>) => void} onLayout */
  constructor(onLayout) {
    this.element.className = 'row table-tools';
    this.#menu.className = 'column-menu';
    this.#onLayout = onLayout;
    this.#menu.addEventListener('keydown', (event) => {
      if (event.key !== 'Escape') return;
      this.#menu.open = false;
      this.#menu.querySelector('summary')?.focus();
    });
    this.#menu.addEventListener('focusout', ({ relatedTarget }) => {
      if (!(relatedTarget instanceof Node && this.#menu.contains(relatedTarget))) this.#menu.open = false;
    });
  }

  /**
   * @param {import('./rows.js').Row[]} rows
   * @param {string[]} columns the columns that the table shows
   * @param {Layout} layout
   */
  show(rows, columns, layout) {
    const common = commonLabels(rows).map(([name, value]) => html`<code>${name}=${value}</code> `);
    this.#menu.ontoggle = () => this.#renderMenu(rows, columns, layout);
    this.#renderMenu(rows, columns, layout);
    render(
      html`
        <p class="grow common-labels">${common.length > 0 ? html`<span class="muted">In these rows:</span> ${common}` : nothing}</p>
        <button class="small wrap-lines" aria-pressed=${layout.wrap} @click=${() => this.#onLayout({ wrap: !layout.wrap })}>Wrap lines</button>
        ${this.#menu}
      `,
      this.element,
    );
  }

  /** @type {(rows: import('./rows.js').Row[], columns: string[], layout: Layout) => void} */
  #renderMenu(rows, columns, layout) {
    const choices = () => {
      const present = new Set([...labelNames(rows), ...fieldNames(rows).filter(isFilterable).sort()].slice(0, CHOICES_MAX));
      return [...new Set([...present, ...columns])].map(choice);
    };
    /** @param {string} name */
    const choice = (name) => {
      const isShown = columns.includes(name);
      /** @param {Event} event */
      const toggle = (event) => {
        // Only the template sets the state, because it may reuse this checkbox for another name.
        /** @type {HTMLInputElement} */ (event.target).checked = isShown;
        this.#onLayout({ columns: isShown ? columns.filter((other) => other !== name) : [...columns, name] });
      };
      return html`<label class="truncate" title=${name}><input type="checkbox" .checked=${isShown} @change=${toggle}> ${name}</label>`;
    };
    // The panel can take the focus, so that a click between its controls does not close it.
    render(
      html`
        <summary class="disclosure">Columns</summary>
        <div class="card" tabindex="-1">
          <button class="small" aria-pressed=${!layout.columns} @click=${() => this.#onLayout({ columns: undefined })}>Labels that differ</button>
          ${this.#menu.open ? choices() : nothing}
        </div>
      `,
      this.#menu,
    );
  }
}
