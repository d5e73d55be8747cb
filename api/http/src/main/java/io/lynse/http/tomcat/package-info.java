/**
 * Extensions of Tomcat's connectors: long query strings, host names, JSON errors, connection
 * draining and HTTP/2 for gRPC.
 */
@NullMarked
package io.lynse.http.tomcat;

import org.jspecify.annotations.NullMarked;
