/**
 * The syslog listeners: UDP, TCP and TLS sockets, framing, headers, and the queue to log ingest.
 */
@NullMarked
package io.lynse.shippers.syslog;

import org.jspecify.annotations.NullMarked;
