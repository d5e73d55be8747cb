// Reads the ANSI escape sequences with which programs color their output.

/** @typedef {{start: number, style: string}} StyleChange `style` is a list of CSS classes, which applies from the offset `start`. */

/** A control sequence, a choice of character set, or an operating system command such as a link. rsyslog writes ESC as `#033`. */
// eslint-disable-next-line no-control-regex
const SEQUENCE = /(?:\x1b|#033)(?:\[([0-?]*)[ -/]*([@-~])|\(B)|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)/g;

/** The colors by their ANSI number, whose bits are red, green and blue. Black and white would be invisible in one theme. */
const COLORS = ['', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', ''];

/** @param {string} text */
export function stripAnsi(text) {
  return text.replace(SEQUENCE, '');
}

/**
 * Separates a text from its colors. Backgrounds and all attributes except bold are dropped.
 * @param {string} source
 * @returns {{text: string, changes: StyleChange[]}}
 */
export function parseAnsi(source) {
  /** @type {StyleChange[]} */
  const changes = [];
  let state = { color: '', bold: false };
  let removed = 0;
  for (const { 0: sequence, 1: parameters, 2: command, index } of source.matchAll(SEQUENCE)) {
    if (command === 'm') {
      state = applyCodes(state, parameters.split(';').map(Number));
      changes.push({ start: index - removed, style: `${state.color && `ansi-${state.color}`} ${state.bold ? 'ansi-bold' : ''}`.trim() });
    }
    removed += sequence.length;
  }
  return { text: removed > 0 ? stripAnsi(source) : source, changes };
}

/**
 * @param {{color: string, bold: boolean}} state
 * @param {number[]} codes the parameters of one "select graphic rendition" sequence
 */
function applyCodes({ color, bold }, codes) {
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i];
    if (code === 0 || code === 39) color = '';
    if (code === 0 || code === 1 || code === 22) bold = code === 1;
    if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) color = COLORS[code % 10];
    if (code === 38 || code === 48 || code === 58) {
      const isIndexed = codes[i + 1] === 5;
      if (code === 38) color = isIndexed ? indexedColor(codes[i + 2]) : nearestColor(codes.slice(i + 2, i + 5));
      i += isIndexed ? 2 : 4;
    }
  }
  return { color, bold };
}

/** @param {number} index in the palette of 16 named colors, a cube of 6 by 6 by 6 colors, and 24 grays */
function indexedColor(index) {
  if (index < 16) return COLORS[index % 8];
  return index < 232 ? nearestColor([36, 6, 1].map((step) => Math.floor((index - 16) / step) % 6)) : '';
}

/** @param {number[]} rgb */
function nearestColor(rgb) {
  const middle = (Math.min(...rgb) + Math.max(...rgb)) / 2;
  return COLORS[rgb.reduce((bits, channel, i) => bits | (channel > middle ? 1 << i : 0), 0)];
}
