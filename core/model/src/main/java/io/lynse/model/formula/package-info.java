/** Formulas that compute the score of a row from its fields and from its earlier scores. */
@NullMarked
package io.lynse.model.formula;

import org.jspecify.annotations.NullMarked;
