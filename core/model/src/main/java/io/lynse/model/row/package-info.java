/** Rows, their ids and vectors, and the batches that write them. */
@NullMarked
package io.lynse.model.row;

import org.jspecify.annotations.NullMarked;
