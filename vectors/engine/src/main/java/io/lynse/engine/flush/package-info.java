/** Flush thresholds, flush threads and the memtable memory budget. */
@NullMarked
package io.lynse.engine.flush;

import org.jspecify.annotations.NullMarked;
