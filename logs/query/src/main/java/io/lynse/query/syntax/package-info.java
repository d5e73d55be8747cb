/** The text of log queries: searches, expressions, times and the arguments of commands. */
@NullMarked
package io.lynse.query.syntax;

import org.jspecify.annotations.NullMarked;
