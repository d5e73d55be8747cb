/** Values and rows, and the evaluation of expressions and search conditions on a row. */
@NullMarked
package io.lynse.query.expression;

import org.jspecify.annotations.NullMarked;
