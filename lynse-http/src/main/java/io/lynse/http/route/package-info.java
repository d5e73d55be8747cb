/**
 * The HTTP routes. Fast-path routes are servlets on exact paths. All others are controllers, one
 * per subject.
 */
@NullMarked
package io.lynse.http.route;

import org.jspecify.annotations.NullMarked;
