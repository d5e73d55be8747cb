// The form that tests, creates and changes a rule.
import { html, nothing, render } from '../../vendor/lit-html.js';
import { post } from '../../lib/api.js';
import { formatCount } from '../../lib/format.js';
import { errorState, loadingState } from '../../lib/states.js';
import { alertTable } from './alert-table.js';

/**
 * @typedef {object} Rule
 * @property {string} query
 * @property {string} [condition]
 * @property {string} [window]
 * @property {string} [interval]
 * @property {string} [for]
 * @property {string} [delay]
 * @property {string[]} group_by
 * @property {Record<string, string>} labels
 * @property {Record<string, string>} annotations
 * @property {boolean} enabled
 */

/** The name, the label and the server's default of each optional text field. */
const FIELDS = /** @type {const} */ ([
  ['condition', 'Condition', 'count > 0'],
  ['window', 'Window', '5m'],
  ['interval', 'Evaluate every', '1m'],
  ['for', 'Must hold for', '0s'],
  ['delay', 'Wait for late events', '30s'],
]);

/**
 * Returns an element that renders itself, so that a refresh of the page keeps the input.
 * @param {string} name empty for a new rule
 * @param {Rule} rule
 * @param {(name: string, rule: Rule) => Promise<unknown>} save
 * @param {() => void} close
 * @returns {HTMLFormElement}
 */
export function ruleEditor(name, rule, save, close) {
  const form = document.createElement('form');
  form.className = 'card stack';

  /** @param {(edited: Rule) => Promise<unknown>} action returns what to show below the form */
  async function run(action) {
    draw(loadingState(), true);
    try {
      draw(await action(readRule(new FormData(form), rule.enabled)));
    } catch (error) {
      draw(errorState(error));
    }
  }

  /**
   * @param {unknown} result
   * @param {boolean} [busy]
   */
  function draw(result, busy = false) {
    render(
      html`
        <h2>${name ? 'Edit rule' : 'New rule'}</h2>
        ${inputs(name, rule)}
        <div class="row end">
          <span class="muted grow">${name ? 'Saving a change resolves the current alerts of this rule.' : ''}</span>
          <button type="button" @click=${close}>Cancel</button>
          <button type="button" ?disabled=${busy} @click=${() => run(test)}>Test</button>
          <button type="submit" class="primary" ?disabled=${busy}>Save</button>
        </div>
        ${result}
      `,
      form,
    );
  }

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    run((edited) => save(String(new FormData(form).get('name')), edited).then(close));
  });
  draw(nothing);
  return form;
}

/**
 * @param {string} name
 * @param {Rule} rule
 */
function inputs(name, rule) {
  return html`
    <label class="field">Name
      <input name="name" value=${name} ?readonly=${name !== ''} required maxlength="100" pattern=${'\\w[\\w.\\-]*'}
        title="Letters, digits, _, . and -" placeholder="ManyErrors">
    </label>
    <label class="field">Query
      <textarea name="query" class="mono" required spellcheck="false" .value=${rule.query}
        placeholder="level=error | stats count by host"></textarea>
    </label>
    <div class="fields">
      ${FIELDS.map(
        ([field, label, fallback]) =>
          html`<label class="field">${label}<input name=${field} value=${rule[field] ?? ''} placeholder=${fallback}></label>`,
      )}
      <label class="field">Group by<input name="group_by" value=${rule.group_by.join(', ')} placeholder="as in the query"></label>
    </div>
    <div class="columns">
      <label class="field">Labels, one per line
        <textarea name="labels" class="mono" .value=${toLines(rule.labels)} placeholder="severity=page"></textarea>
      </label>
      <label class="field">Annotations, one per line
        <textarea name="annotations" class="mono" .value=${toLines(rule.annotations)}
          placeholder="summary={{value}} errors on {{host}}"></textarea>
      </label>
    </div>
  `;
}

/** @param {Rule} rule */
async function test(rule) {
  const { data } = await post('/api/v1/alerts/test', rule);
  const hints = /** @type {string[]} */ (data.hints);
  return html`
    <p role="status">
      Groups that meet the condition now: ${data.has_more ? 'more than ' : ''}${data.matches.length}.
      <span class="muted">Events scanned: ${formatCount(data.scanned)}.</span>
    </p>
    ${hints.map((hint) => html`<div class="notice info">${hint}</div>`)}
    ${alertTable(data.matches)}
  `;
}

/**
 * @param {FormData} data
 * @param {boolean} enabled
 * @returns {Rule}
 */
function readRule(data, enabled) {
  /** @param {string} field */
  const text = (field) => String(data.get(field)).trim();
  return {
    ...Object.fromEntries(FIELDS.map(([field]) => [field, text(field)]).filter(([, value]) => value !== '')),
    query: text('query'),
    group_by: text('group_by').split(/\s*,\s*/).filter(Boolean),
    labels: fromLines(text('labels')),
    annotations: fromLines(text('annotations')),
    enabled,
  };
}

/**
 * Writes `name=text` lines. The further lines of a text are indented by two spaces.
 * @param {Record<string, string>} entries
 */
function toLines(entries) {
  return Object.entries(entries).map(([name, text]) => `${name}=${text.replaceAll('\n', '\n  ')}`).join('\n');
}

/**
 * @param {string} lines
 * @returns {Record<string, string>}
 */
function fromLines(lines) {
  return Object.fromEntries(
    lines.split(/\n(?! {2})/).filter((line) => line.trim() !== '').map((line) => {
      const at = line.indexOf('=');
      if (at < 1) throw new Error(`Write each label and annotation as name=text: ${line}`);
      return [line.slice(0, at).trim(), line.slice(at + 1).replaceAll('\n  ', '\n').trim()];
    }),
  );
}
