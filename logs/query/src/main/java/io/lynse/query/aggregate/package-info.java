/** Aggregate functions and group tables, whose partial states can be encoded and merged. */
@NullMarked
package io.lynse.query.aggregate;

import org.jspecify.annotations.NullMarked;
