/** Sparse vectors and named vectors, which are attached to existing rows. */
@NullMarked
package io.lynse.model.attachment;

import org.jspecify.annotations.NullMarked;
