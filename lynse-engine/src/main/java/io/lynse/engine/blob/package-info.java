/** Blobs, which are stored as the rows of a hidden companion collection. */
@NullMarked
package io.lynse.engine.blob;

import org.jspecify.annotations.NullMarked;
