/** Reads of a collection in pages, in insertion order. */
@NullMarked
package io.lynse.model.page;

import org.jspecify.annotations.NullMarked;
