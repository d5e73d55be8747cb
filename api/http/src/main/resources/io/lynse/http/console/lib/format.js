// Formats values for display. A missing value becomes a dash.
const MISSING = '–';
const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 });
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/**
 * @param {number | bigint | null | undefined} value
 * @returns {string} such as 61,436
 */
export function formatCount(value) {
  return value === null || value === undefined ? MISSING : WHOLE.format(value);
}

/**
 * @param {number | null | undefined} value
 * @returns {string} such as 61.4K or 0.25
 */
export function formatShort(value) {
  return value === null || value === undefined ? MISSING : SHORT.format(value);
}

/**
 * @param {number | bigint | null | undefined} bytes
 * @returns {string} such as 7.32 MiB
 */
export function formatBytes(bytes) {
  if (bytes === null || bytes === undefined) return MISSING;
  let value = Number(bytes);
  let unit = 0;
  for (; value >= 999.5 && unit < BYTE_UNITS.length - 1; unit++) value /= 1024;
  return `${Number(value.toPrecision(3))} ${BYTE_UNITS[unit]}`;
}

/**
 * @param {number | null | undefined} millis
 * @returns {string} such as 12 ms, 3.5 s or 4 min
 */
export function formatDuration(millis) {
  if (millis === null || millis === undefined) return MISSING;
  /** @type {[number, string][]} */
  const units = [[86_400_000, 'd'], [3_600_000, 'h'], [60_000, 'min'], [1000, 's']];
  const [size, name] = units.find(([least]) => millis >= least) ?? [1, 'ms'];
  const value = millis / size;
  return `${value >= 10 ? Math.round(value) : Number(value.toPrecision(2))} ${name}`;
}

/**
 * @param {string | number | Date} time RFC 3339 text, or milliseconds since 1970
 * @returns {string} the local time, such as 2026-01-31 14:05:09
 */
export function formatTime(time) {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return String(time);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace('T', ' ');
}
