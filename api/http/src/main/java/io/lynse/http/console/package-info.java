/** Serves the static files of the web console. The console itself uses only the public HTTP API. */
@NullMarked
package io.lynse.http.console;

import org.jspecify.annotations.NullMarked;
