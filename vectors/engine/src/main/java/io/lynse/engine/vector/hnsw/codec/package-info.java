/** The Lucene format that stores the links of a graph in its segment. */
@NullMarked
package io.lynse.engine.vector.hnsw.codec;

import org.jspecify.annotations.NullMarked;
