// The label set of an event identifies its origin, such as one container of a pod.
import { LEVEL_FIELDS } from './levels.js';
import { fieldText } from './rows.js';

/** @typedef {import('./rows.js').Row} Row */
/** @typedef {Map<string, string>} LabelSet The values by field name. An empty value means that the event lacks the field. */

const COLUMNS_MAX = 3;

/** The fields in which OpenTelemetry, Fluent Bit, Vector and Filebeat name a container, in native or LogQL spelling. */
const KUBERNETES_FIELD = /^(?:resource[._])?(?:k8s|kubernetes)[._](?:namespace|pod|container|pod_namespace)(?:[._]name)?$/;

/** The labels that make the best columns, best first. */
const PREFERRED = [/(?:^|[._])pod(?:[._]name)?$/, /(?:^|[._])container(?:[._]name)?$/, /^index$/, /^host$/];

/** The fields that store these pushed labels. */
const STORED_NAMES = new Map([['source', '_source'], ['sourcetype', '_sourcetype']]);

/** @type {WeakMap<Row, LabelSet>} */
const labelSets = new WeakMap();

/**
 * Records the label set of a LogQL entry, whose row does not distinguish stream labels from other labels.
 * @param {Row} row
 * @param {Record<string, string>} stream the entry's stream labels
 */
export function setStreamLabels(row, stream) {
  // The server derives these two stream labels for every event that was not pushed with labels.
  const isPushed = !('sourcetype' in stream && 'detected_level' in stream);
  const names = isPushed ? Object.keys(stream) : unpushedNames(row, 'source');
  labelSets.set(row, toLabelSet(names, (name) => (Object.hasOwn(stream, name) ? stream[name] : fieldText(row, name))));
}

/**
 * Returns the labels that the event was pushed with. Any other event has its stream, host, source and Kubernetes fields.
 * @param {Row} row
 * @returns {LabelSet}
 */
export function labelSet(row) {
  let labels = labelSets.get(row);
  if (!labels) {
    const pushed = fieldText(row, '_labels').split(',').map((name) => STORED_NAMES.get(name) ?? name).filter((name) => Object.hasOwn(row, name));
    labels = toLabelSet(pushed.length > 0 ? ['index', ...pushed] : unpushedNames(row, '_source'), (name) => fieldText(row, name));
    labelSets.set(row, labels);
  }
  return labels;
}

/** @type {(row: Row, source: string) => string[]} */
function unpushedNames(row, source) {
  return ['index', 'host', source, ...Object.keys(row).filter((name) => KUBERNETES_FIELD.test(name))];
}

/**
 * Omits the labels that divide the output of one process, so that an error is shown among the lines that led to it.
 * @param {string[]} names
 * @param {(name: string) => string} valueOf
 * @returns {LabelSet}
 */
function toLabelSet(names, valueOf) {
  const dividesOutput = (/** @type {string} */ name) => LEVEL_FIELDS.includes(name) || (name === 'stream' && /^std(?:out|err)$/.test(valueOf(name)));
  return new Map(names.filter((name) => !dividesOutput(name)).sort().map((name) => [name, valueOf(name)]));
}

/**
 * @param {Row[]} rows
 * @returns {string[]} sorted
 */
export function labelNames(rows) {
  return [...new Set(rows.flatMap((row) => [...labelSet(row)].flatMap(([name, value]) => (value ? [name] : []))))].sort();
}

/**
 * Returns the labels that have the same value in all rows.
 * @param {Row[]} rows
 * @returns {[name: string, value: string][]}
 */
export function commonLabels(rows) {
  if (rows.length === 0) return [];
  return [...labelSet(rows[0])].filter(([name, value]) => value !== '' && rows.every((row) => labelSet(row).get(name) === value));
}

/**
 * Returns the labels that distinguish the origins of the rows. A label is omitted if the earlier ones determine its
 * value, as a pod determines its node.
 * @param {Row[]} rows
 * @param {string[]} [kept] the labels to start with
 * @returns {string[]}
 */
export function differingLabels(rows, kept = []) {
  const sets = rows.map(labelSet);
  const combinations = (/** @type {string[]} */ names) => new Set(sets.map((labels) => JSON.stringify(names.map((name) => labels.get(name) ?? '')))).size;
  const candidates = labelNames(rows)
    .map((name) => ({ name, rank: [...PREFERRED, /^/].findIndex((pattern) => pattern.test(name)), values: combinations([name]) }))
    .filter(({ values }) => values > 1)
    .sort((a, b) => a.rank - b.rank || b.values - a.values);
  const chosen = [...kept];
  for (const { name } of candidates) {
    if (chosen.length < COLUMNS_MAX && combinations([...chosen, name]) > combinations(chosen)) chosen.push(name);
  }
  return chosen;
}
