/**
 * Builds and searches HNSW graphs in memory, on int8 codes. The package {@code hnsw} stores the
 * graphs in Lucene segments.
 */
@NullMarked
package io.lynse.engine.vector.graph;

import org.jspecify.annotations.NullMarked;
