/** The running queries of every API: their registry, fair admission, cancellation and slow log. */
@NullMarked
package io.lynse.http.running;

import org.jspecify.annotations.NullMarked;
