/** The lifecycle of one collection: open, apply, read, flush, checkpoint and close. */
@NullMarked
package io.lynse.engine.collection;

import org.jspecify.annotations.NullMarked;
