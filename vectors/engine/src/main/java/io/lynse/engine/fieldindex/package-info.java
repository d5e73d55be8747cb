/** Indexes the values of one field in one segment. */
@NullMarked
package io.lynse.engine.fieldindex;

import org.jspecify.annotations.NullMarked;
