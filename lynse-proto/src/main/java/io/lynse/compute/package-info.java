/** A pool for the CPU-bound work of queries, with time slices and deadlines. */
@NullMarked
package io.lynse.compute;

import org.jspecify.annotations.NullMarked;
