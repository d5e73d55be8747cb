/**
 * Baselines for benchmarks, measured in the same run on the same rows: a plain memory read and
 * Lucene's exact search.
 */
@NullMarked
package io.lynse.bench.baseline;

import org.jspecify.annotations.NullMarked;
