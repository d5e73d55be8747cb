/** Filters on row fields: parsing, evaluation and caching of {@code where} conditions. */
@NullMarked
package io.lynse.engine.filter;

import org.jspecify.annotations.NullMarked;
