/** Compresses vectors into compact codes, and finds the best rows by scanning the codes. */
@NullMarked
package io.lynse.engine.vector.codes;

import org.jspecify.annotations.NullMarked;
