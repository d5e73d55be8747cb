/** Builds the text of log queries, without a dependency on the query parser. */
@NullMarked
package io.lynse.events.query;

import org.jspecify.annotations.NullMarked;
