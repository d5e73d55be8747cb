/** The routes for indexes, named vector fields and sparse vectors. */
@NullMarked
package io.lynse.http.vector;

import org.jspecify.annotations.NullMarked;
