/** The memtable for applied rows, and its flush to Lucene. */
@NullMarked
package io.lynse.engine.memtable;

import org.jspecify.annotations.NullMarked;
