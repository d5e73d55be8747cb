/** Searches, facets and ordered reads, and their results. */
@NullMarked
package io.lynse.model.search;

import org.jspecify.annotations.NullMarked;
