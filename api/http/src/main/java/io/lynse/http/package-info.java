/**
 * The public HTTP API of both services. Each service provides a {@link io.lynse.backend.Backend}.
 */
@NullMarked
package io.lynse.http;

import org.jspecify.annotations.NullMarked;
