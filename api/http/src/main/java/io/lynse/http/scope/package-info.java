/** Wrappers beneath all APIs that limit the backends to the data of the caller's key. */
@NullMarked
package io.lynse.http.scope;

import org.jspecify.annotations.NullMarked;
