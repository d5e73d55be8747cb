/** Turns a filter into lookups in the indexes of a segment. */
@NullMarked
package io.lynse.engine.filter.plan;

import org.jspecify.annotations.NullMarked;
