/** Lookup tables: their stored form and their index. */
@NullMarked
package io.lynse.query.lookup;

import org.jspecify.annotations.NullMarked;
