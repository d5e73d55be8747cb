/** Holds the indexes that are derived from segments in memory and are never stored. */
@NullMarked
package io.lynse.engine.cache;

import org.jspecify.annotations.NullMarked;
