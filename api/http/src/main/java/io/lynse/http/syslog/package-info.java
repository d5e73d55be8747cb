/**
 * The syslog listeners: UDP, TCP and TLS sockets, framing, headers, and the queue to log ingest.
 */
@NullMarked
package io.lynse.http.syslog;

import org.jspecify.annotations.NullMarked;
