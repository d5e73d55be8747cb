/** Fills an empty data directory from the object store. */
@NullMarked
package io.lynse.shard.restore;

import org.jspecify.annotations.NullMarked;
