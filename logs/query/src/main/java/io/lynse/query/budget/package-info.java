/** Limits the memory and the time of one query. */
@NullMarked
package io.lynse.query.budget;

import org.jspecify.annotations.NullMarked;
