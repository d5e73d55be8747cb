/** Scorers: descriptions of how a shard ranks rows, and the pure functions that define them. */
@NullMarked
package io.lynse.model.score;

import org.jspecify.annotations.NullMarked;
