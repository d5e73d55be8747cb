import { html, nothing } from '../../vendor/lit-html.js';
import { ApiError } from '../../lib/api.js';
import { showDialog } from '../../lib/dialog.js';

/** @import { Tone } from './model.js' */
/** @import { Operation } from './operations.js' */

/** @typedef {{tone: Tone, title: string, detail: string}} Outcome */

const OUTCOMES_SHOWN = 3;

/** Confirms and runs operations, and shows the progress and the result of the latest ones. */
export class Outcomes {
  /** @type {Outcome[]} */
  #outcomes = [];
  #onChange;
  #signal;

  /**
   * @param {() => void} onChange
   * @param {AbortSignal} signal
   */
  constructor(onChange, signal) {
    this.#onChange = onChange;
    this.#signal = signal;
  }

  /**
   * @param {Operation} operation
   * @returns {Promise<boolean>} whether a request was sent
   */
  async perform({ name, obstacle, confirmation, run }) {
    if (obstacle !== null) {
      this.#add({ tone: 'warning', title: `${name} is not possible.`, detail: obstacle });
      return false;
    }
    const form = await showDialog(confirmation);
    if (form === null) return false;
    /** @type {Outcome} */
    const running = { tone: 'info', title: `${name} is in progress…`, detail: '' };
    this.#add(running);
    /** @type {Outcome} */
    const result = await run(form, this.#signal).then(
      (title) => ({ tone: 'good', title, detail: '' }),
      (error) => failureOf(name, error),
    );
    this.#remove(running);
    this.#add(result);
    return true;
  }

  view() {
    return html`
      <div id="outcomes" role="status">
        ${this.#outcomes.map(
          (outcome) => html`
            <div class="notice row ${outcome.tone}">
              <div class="grow">
                <strong>${outcome.title}</strong>
                ${outcome.detail ? html`<div>${outcome.detail}</div>` : nothing}
              </div>
              <button class="small" @click=${() => this.#remove(outcome)}>Dismiss</button>
            </div>
          `,
        )}
      </div>
    `;
  }

  /** @param {Outcome} outcome */
  #add(outcome) {
    this.#outcomes = [...this.#outcomes, outcome].slice(-OUTCOMES_SHOWN);
    this.#onChange();
  }

  /** @param {Outcome} outcome */
  #remove(outcome) {
    this.#outcomes = this.#outcomes.filter((other) => other !== outcome);
    this.#onChange();
  }
}

/**
 * After a timeout or a lost connection, the server may still have executed the command.
 * @param {string} name
 * @param {unknown} error
 * @returns {Outcome}
 */
function failureOf(name, error) {
  const detail = error instanceof Error ? error.message : String(error);
  return error instanceof ApiError && [0, 502, 504].includes(error.status)
    ? { tone: 'warning', title: `${name}: the outcome is unknown. Check the result before you retry.`, detail }
    : { tone: 'critical', title: `${name} failed.`, detail };
}
