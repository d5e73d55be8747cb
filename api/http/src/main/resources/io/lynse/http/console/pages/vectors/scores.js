// What the score of a search means. The page searches with the native API, and converts the scores of Qdrant's vectors.

/**
 * @typedef {object} ScoreKind
 * @property {string} name
 * @property {'higher' | 'lower'} order the direction of nearer rows
 * @property {(native: number) => number} [convert] returns the displayed score for a score of the native API
 */

/** @type {ScoreKind} */
export const BM25 = { name: 'BM25', order: 'higher' };

/** @type {ScoreKind} */
export const FUSED = { name: 'reciprocal rank fusion', order: 'higher' };

/** @type {Record<string, ScoreKind>} */
const NATIVE_DENSE = {
  IP: { name: 'inner product', order: 'higher' },
  L2: { name: 'squared Euclidean distance', order: 'lower' },
  COS: { name: 'cosine distance', order: 'lower' },
};

/** @type {Record<string, ScoreKind>} */
const QDRANT_DENSE = {
  IP: { name: 'dot product', order: 'higher' },
  L2: { name: 'Euclidean distance', order: 'lower', convert: (squared) => Math.sqrt(Math.max(0, squared)) },
  COS: { name: 'cosine similarity', order: 'higher', convert: (distance) => 1 - Math.fround(distance) },
  L1: { name: 'Manhattan distance', order: 'lower' },
};

/** @type {ScoreKind} */
const MAX_SIM = { name: 'MaxSim', order: 'higher' };

/** @type {Record<string, ScoreKind>} The native score of these metrics is a negated sum of distances. */
const QDRANT_MULTIVECTOR = {
  L2: { name: 'MaxSim Euclidean distance', order: 'lower', convert: (negated) => Math.sqrt(Math.abs(negated)) },
  L1: { name: 'MaxSim Manhattan distance', order: 'lower', convert: Math.abs },
};

/**
 * @param {import('./vector-spaces.js').VectorSpace} space
 * @returns {ScoreKind} the score that the collection's own API returns for a search of this vector
 */
export function vectorScoreKind({ kind, indexMode, qdrant, idf }) {
  if (kind === 'sparse') {
    const product = (qdrant ? QDRANT_DENSE : NATIVE_DENSE).IP;
    return idf ? { ...product, name: `${product.name} with IDF` } : product;
  }
  const metric = metricOf(indexMode);
  if (kind === 'multivector') return (qdrant ? QDRANT_MULTIVECTOR[metric] : undefined) ?? MAX_SIM;
  return (qdrant ? QDRANT_DENSE[metric] : undefined) ?? NATIVE_DENSE[metric] ?? { name: `${metric} distance`, order: 'lower' };
}

/** @param {string | null} indexMode `FAMILY`, `FAMILY-METRIC` or `FAMILY-METRIC-SUFFIX`, or null if no index is set */
function metricOf(indexMode) {
  const metric = /^[A-Z]+-(BRAY-CURTIS|JENSEN-SHANNON|[A-Z0-9]+)/.exec(indexMode?.toUpperCase() ?? '')?.[1] ?? 'IP';
  return metric === 'COSINE' ? 'COS' : metric;
}

/**
 * Returns the score with six significant digits.
 * @param {number | bigint | null} score null if the score is not finite
 * @returns {string}
 */
export function formatScore(score) {
  return score === null ? 'not finite' : Number(score).toPrecision(6);
}
