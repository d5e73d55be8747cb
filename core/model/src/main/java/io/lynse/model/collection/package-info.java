/** The names, definitions and properties of collections, and their changes. */
@NullMarked
package io.lynse.model.collection;

import org.jspecify.annotations.NullMarked;
