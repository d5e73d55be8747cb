/** API key authentication for the public port. */
@NullMarked
package io.lynse.http.auth;

import org.jspecify.annotations.NullMarked;
