/** Limits on single requests and on all requests together: k, batch sizes and body sizes. */
@NullMarked
package io.lynse.http.limit;

import org.jspecify.annotations.NullMarked;
