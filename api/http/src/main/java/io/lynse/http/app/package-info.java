/**
 * Startup of the HTTP API: flags, settings, and the Spring configuration that both services import.
 */
@NullMarked
package io.lynse.http.app;

import org.jspecify.annotations.NullMarked;
