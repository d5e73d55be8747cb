/**
 * Tests the guarantees of the HTTP API: input validation, consistency, idempotency and large
 * bodies.
 */
@NullMarked
package io.lynse.tests.processes.api;

import org.jspecify.annotations.NullMarked;
