/**
 * The native ingest routes, and the HTTP side of an ingest request: headers, charset and digest.
 */
@NullMarked
package io.lynse.http.ingest;

import org.jspecify.annotations.NullMarked;
