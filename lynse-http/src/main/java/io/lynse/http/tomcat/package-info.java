/**
 * Extensions of Tomcat's HTTP/1.1 connector: long query strings, host names, JSON errors and
 * connection draining.
 */
@NullMarked
package io.lynse.http.tomcat;

import org.jspecify.annotations.NullMarked;
