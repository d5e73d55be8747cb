/** Writes that replace whole rows or change parts of existing rows. */
@NullMarked
package io.lynse.model.change;

import org.jspecify.annotations.NullMarked;
