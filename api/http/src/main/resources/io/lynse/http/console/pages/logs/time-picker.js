import { html, nothing, render } from '../../vendor/lit-html.js';
import { absoluteRange, localTime, PRESETS, resolve } from './time-range.js';

/** @typedef {import('./time-range.js').TimeRange} TimeRange */

const CUSTOM = 'custom';

/** A list of preset ranges, and a form for an absolute range in the browser's time zone. */
export class TimePicker {
  select = document.createElement('select');
  form = document.createElement('form');
  #start = timeInput('from');
  #end = timeInput('to');

  /** @param {(range: TimeRange) => void} onChange */
  constructor(onChange) {
    Object.assign(this.select, { id: 'time-range', ariaLabel: 'Time range' });
    this.select.append(...PRESETS.map(({ from, label }) => new Option(label, from)), new Option('Custom range', CUSTOM));
    this.select.addEventListener('change', () => {
      if (this.select.value === CUSTOM) this.form.hidden = false;
      else onChange({ from: this.select.value, to: '' });
    });

    this.form.className = 'row custom-range';
    this.form.addEventListener('input', () => this.#end.setCustomValidity(''));
    this.form.addEventListener('submit', (event) => {
      event.preventDefault();
      const interval = { start: Date.parse(this.#start.value), end: Date.parse(this.#end.value) };
      this.#end.setCustomValidity(interval.start < interval.end ? '' : 'The end must be later than the start.');
      if (this.form.reportValidity()) onChange(absoluteRange(interval));
    });
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    render(
      html`
        <label class="row"><span>From</span>${this.#start}</label>
        <label class="row"><span>To</span>${this.#end}</label>
        <button>Apply</button>
        ${zone ? html`<span class="muted">${zone}</span>` : nothing}
      `,
      this.form,
    );
  }

  /**
   * @param {TimeRange} range
   * @param {boolean} enabled
   */
  show(range, enabled) {
    const isPreset = range.to === '' && PRESETS.some(({ from }) => from === range.from);
    const now = Date.now();
    this.select.value = isPreset ? range.from : CUSTOM;
    this.select.disabled = !enabled;
    this.form.hidden = isPreset || !enabled;
    // The inputs hold whole seconds, so the range is rounded outward.
    this.#start.value = localTime(resolve(range.from, now)).slice(0, -4);
    this.#end.value = localTime(resolve(range.to || 'now', now) + 999).slice(0, -4);
    this.#end.setCustomValidity('');
  }
}

/** @param {string} name */
function timeInput(name) {
  const attributes = { name, type: 'datetime-local', step: '1', max: '9999-12-31T00:00', required: true };
  return Object.assign(document.createElement('input'), attributes);
}
