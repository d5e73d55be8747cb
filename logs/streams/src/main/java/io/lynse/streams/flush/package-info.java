/** Writes segments in the background: flushes, merges, and the memory budget of the memtables. */
@NullMarked
package io.lynse.streams.flush;

import org.jspecify.annotations.NullMarked;
