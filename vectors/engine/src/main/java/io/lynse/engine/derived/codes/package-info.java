/** Builds, opens and searches the indexes of the quantized, binary, IVF and SPANN modes. */
@NullMarked
package io.lynse.engine.derived.codes;

import org.jspecify.annotations.NullMarked;
