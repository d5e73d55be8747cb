/**
 * The fast-path servlets, the controllers for databases and collections, and the request and
 * response handling that the controllers of other packages share.
 */
@NullMarked
package io.lynse.http.route;

import org.jspecify.annotations.NullMarked;
