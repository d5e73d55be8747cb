/** The text of log queries: the grammar, the parser and the syntax tree. */
@NullMarked
package io.lynse.query.syntax;

import org.jspecify.annotations.NullMarked;
