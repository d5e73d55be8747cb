/** JIT warm-up of the write path and the search kernels after a start. */
@NullMarked
package io.lynse.engine.warmup;

import org.jspecify.annotations.NullMarked;
