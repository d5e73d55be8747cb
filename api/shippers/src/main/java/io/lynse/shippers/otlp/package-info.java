/** OpenTelemetry's protocol for logs, over HTTP and gRPC. */
@NullMarked
package io.lynse.shippers.otlp;

import org.jspecify.annotations.NullMarked;
