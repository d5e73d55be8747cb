/** Ranks the rows of a view with a scorer: examples, MaxSim, or a random order. */
@NullMarked
package io.lynse.engine.score;

import org.jspecify.annotations.NullMarked;
