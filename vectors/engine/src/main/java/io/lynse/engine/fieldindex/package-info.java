/** Indexes the values of one field in one segment, and decides which fields to index in advance. */
@NullMarked
package io.lynse.engine.fieldindex;

import org.jspecify.annotations.NullMarked;
