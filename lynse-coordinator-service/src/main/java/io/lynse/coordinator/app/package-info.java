/** The coordinator's entry point, wiring and settings. The subpackages have its own HTTP routes. */
@NullMarked
package io.lynse.coordinator.app;

import org.jspecify.annotations.NullMarked;
