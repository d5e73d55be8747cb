/** The memtable for applied rows, its flush to Lucene, and the views that reads use. */
@NullMarked
package io.lynse.engine.memtable;

import org.jspecify.annotations.NullMarked;
