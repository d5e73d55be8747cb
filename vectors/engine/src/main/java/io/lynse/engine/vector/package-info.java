/** Exact definitions of the metrics, and access to stored vectors and files. */
@NullMarked
package io.lynse.engine.vector;

import org.jspecify.annotations.NullMarked;
