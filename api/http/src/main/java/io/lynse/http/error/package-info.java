/** The mapping from errors to HTTP responses. */
@NullMarked
package io.lynse.http.error;

import org.jspecify.annotations.NullMarked;
