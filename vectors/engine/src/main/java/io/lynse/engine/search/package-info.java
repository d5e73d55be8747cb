/** Local vector search: scans a view, and collects and orders the best k rows. */
@NullMarked
package io.lynse.engine.search;

import org.jspecify.annotations.NullMarked;
