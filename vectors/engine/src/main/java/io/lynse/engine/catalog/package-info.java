/** The databases and collections of a replica, and their encoding in the catalog file. */
@NullMarked
package io.lynse.engine.catalog;

import org.jspecify.annotations.NullMarked;
