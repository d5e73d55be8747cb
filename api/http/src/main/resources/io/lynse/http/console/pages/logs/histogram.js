import { html, nothing, render } from '../../vendor/lit-html.js';
import { TimeChart } from '../../lib/chart.js';
import { formatCount } from '../../lib/format.js';
import { badge, errorState } from '../../lib/states.js';
import { eventPrefix } from './pipeline.js';
import { fetchCounts } from './requests.js';
import { absoluteRange, adjust } from './time-range.js';

const STEPS = [
  { label: 'Earlier', scale: 1, shift: -0.5 },
  { label: 'Zoom in', scale: 0.5, shift: 0 },
  { label: 'Zoom out', scale: 2, shift: 0 },
  { label: 'Later', scale: 1, shift: 0.5 },
];

/** The number of matching events over time. Dragging and the buttons select another range. */
export class Histogram {
  element = document.createElement('section');
  #chart;
  #onRange;

  /**
   * @param {(range: import('./time-range.js').TimeRange) => void} onRange
   * @param {AbortSignal} signal
   */
  constructor(onRange, signal) {
    Object.assign(this.element, { id: 'histogram', className: 'card', ariaLabel: 'Histogram', hidden: true });
    this.#onRange = onRange;
    /** @type {(from: number, to: number) => void} */
    const onZoom = (from, to) => onRange(absoluteRange({ start: from * 1000, end: to * 1000 }));
    this.#chart = new TimeChart({ label: 'Matching events over time', height: 130, bars: true, onZoom }, signal);
  }

  /** @param {import('./requests.js').Search} search */
  async load(search) {
    this.element.ariaBusy = 'true';
    try {
      const counts = await fetchCounts(search);
      this.element.hidden = counts === null;
      if (counts) this.#show(counts, eventPrefix(search.query).next?.command);
    } catch (error) {
      if (search.signal.aborted) return;
      this.element.hidden = false;
      render(errorState(error, () => this.load(search)), this.element);
    }
    this.element.ariaBusy = 'false';
  }

  /**
   * @param {import('./requests.js').Counts} counts
   * @param {string | undefined} nextCommand the first command that the counts do not reflect
   */
  #show({ interval, span, times, counts, total, partial }, nextCommand) {
    /** @param {typeof STEPS[number]} step */
    const button = (step) =>
      html`<button class="small" @click=${() => this.#onRange(adjust(interval, step, Date.now()))}>${step.label}</button>`;
    render(
      html`
        <div class="row">
          <h2 id="event-count">${formatCount(total)} ${total === 1 ? 'event' : 'events'}</h2>
          ${partial ? badge('Partial', 'warning') : nothing}
          <span class="muted">
            ${nextCommand ? html`before <code>${nextCommand}</code>,` : nothing} ${span.text} per bar. Drag to zoom.
          </span>
          <div class="row steps">${STEPS.map(button)}</div>
        </div>
        ${this.#chart.element}
      `,
      this.element,
    );
    this.#chart.update({
      times: times.map((time) => time / 1000),
      series: [{ label: 'Events', values: counts }],
      range: [times[0] / 1000, (times[times.length - 1] + span.millis) / 1000],
    });
  }
}
