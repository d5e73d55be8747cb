/** Parses the text of a filter into an expression. */
@NullMarked
package io.lynse.engine.filter.syntax;

import org.jspecify.annotations.NullMarked;
