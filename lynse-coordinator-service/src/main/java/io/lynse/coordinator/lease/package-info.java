/** Lease-based leader election among coordinators. */
@NullMarked
package io.lynse.coordinator.lease;

import org.jspecify.annotations.NullMarked;
