/** Evaluates a filter on the fields of one row. */
@NullMarked
package io.lynse.engine.filter.evaluation;

import org.jspecify.annotations.NullMarked;
