/** Files of one real engine into another, whatever fails on the way. */
@NullMarked
package io.lynse.shard.snapshot;

import org.jspecify.annotations.NullMarked;
