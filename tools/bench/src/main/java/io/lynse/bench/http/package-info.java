/**
 * Measures the CPU cost of the HTTP layer: a server with a no-op backend and a load generator.
 * {@code http-cost.sh} runs both.
 */
@NullMarked
package io.lynse.bench.http;

import org.jspecify.annotations.NullMarked;
