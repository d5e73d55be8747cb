/**
 * Builds the text of row filters. Code that generates a filter uses {@link
 * io.lynse.model.filter.FilterTerm}, so that no value or field name can become syntax.
 */
@NullMarked
package io.lynse.model.filter;

import org.jspecify.annotations.NullMarked;
