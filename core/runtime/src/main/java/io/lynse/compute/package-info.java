/** Time slices for CPU-bound work: a pool for queries, and pauses for virtual threads. */
@NullMarked
package io.lynse.compute;

import org.jspecify.annotations.NullMarked;
