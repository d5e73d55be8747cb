/** Selects and runs the merges of segments, including those that build a graph. */
@NullMarked
package io.lynse.engine.vector.hnsw.merge;

import org.jspecify.annotations.NullMarked;
