/** Writes, retrieves, scrolls and counts points. */
@NullMarked
package io.lynse.qdrant.point;

import org.jspecify.annotations.NullMarked;
