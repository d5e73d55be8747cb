/** Keeps the quantized vectors that speed up exact searches. */
@NullMarked
package io.lynse.engine.vector.quantized;

import org.jspecify.annotations.NullMarked;
