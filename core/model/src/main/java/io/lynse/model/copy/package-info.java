/** The data that a resharding copies from one generation of a collection to the next. */
@NullMarked
package io.lynse.model.copy;

import org.jspecify.annotations.NullMarked;
