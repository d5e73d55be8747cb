/** The OpenAPI document of the HTTP API, and the page that displays it. */
@NullMarked
package io.lynse.http.openapi;

import org.jspecify.annotations.NullMarked;
