/** The interfaces that a service implements for the HTTP API, one per capability. */
@NullMarked
package io.lynse.http.backend;

import org.jspecify.annotations.NullMarked;
