/** OpenTelemetry's protocol for logs, over HTTP and gRPC. */
@NullMarked
package io.lynse.http.shipper.otlp;

import org.jspecify.annotations.NullMarked;
