/**
 * Turns text into terms, for the filter {@code TEXT_MATCH} and for BM25 vectors. Log entries and
 * stored vectors depend on the terms, so the terms of a released option must not change.
 */
@NullMarked
package io.lynse.analysis;

import org.jspecify.annotations.NullMarked;
