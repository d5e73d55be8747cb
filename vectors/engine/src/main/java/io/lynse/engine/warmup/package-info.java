/** JIT warm-up after a start, and the detection of spare capacity for background work. */
@NullMarked
package io.lynse.engine.warmup;

import org.jspecify.annotations.NullMarked;
