/** Blobs and saved objects, which are stored as the rows of hidden collections. */
@NullMarked
package io.lynse.engine.blob;

import org.jspecify.annotations.NullMarked;
