/**
 * Kernels that score many stored vectors at once, with or without the JDK's Vector API. Block
 * kernels scan float32 or float16 vectors in any memory. The two-pass scanner searches an immutable
 * segment by first pruning with quantized vectors, and provably never misses a row.
 */
@NullMarked
package io.lynse.engine.vector.kernels;

import org.jspecify.annotations.NullMarked;
