/** Parses LogQL. */
@NullMarked
package io.lynse.query.logql.syntax;

import org.jspecify.annotations.NullMarked;
