/** The routes that store, read and delete blobs. */
@NullMarked
package io.lynse.http.blob;

import org.jspecify.annotations.NullMarked;
