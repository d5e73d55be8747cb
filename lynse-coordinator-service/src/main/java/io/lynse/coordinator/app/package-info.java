/** The coordinator's entry point, wiring, settings and coordinator-only HTTP routes. */
@NullMarked
package io.lynse.coordinator.app;

import org.jspecify.annotations.NullMarked;
