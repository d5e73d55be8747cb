/** Keeps the copies of a data directory from changing the objects of the original. */
@NullMarked
package io.lynse.objectstore.claim;

import org.jspecify.annotations.NullMarked;
