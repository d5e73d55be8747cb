/** The interfaces that a service implements for its APIs, one per capability. */
@NullMarked
package io.lynse.backend;

import org.jspecify.annotations.NullMarked;
