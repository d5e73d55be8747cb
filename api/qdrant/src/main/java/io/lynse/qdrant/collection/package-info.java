/** Collections, their settings, payload indexes and aliases. */
@NullMarked
package io.lynse.qdrant.collection;

import org.jspecify.annotations.NullMarked;
