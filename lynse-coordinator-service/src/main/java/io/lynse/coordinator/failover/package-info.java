/** Decides which member becomes the primary, and when a promotion is safe. */
@NullMarked
package io.lynse.coordinator.failover;

import org.jspecify.annotations.NullMarked;
