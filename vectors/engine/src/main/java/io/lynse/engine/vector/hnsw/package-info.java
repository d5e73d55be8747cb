/**
 * HNSW graphs: selecting the segments that get one, building it in the background, and writing and
 * searching it.
 */
@NullMarked
package io.lynse.engine.vector.hnsw;

import org.jspecify.annotations.NullMarked;
