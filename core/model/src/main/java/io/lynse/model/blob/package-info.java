/** Blobs: byte strings that a collection stores by key. */
@NullMarked
package io.lynse.model.blob;

import org.jspecify.annotations.NullMarked;
