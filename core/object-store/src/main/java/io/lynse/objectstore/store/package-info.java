/** The interface to an object store, and its implementations for S3 and for a directory. */
@NullMarked
package io.lynse.objectstore.store;

import org.jspecify.annotations.NullMarked;
