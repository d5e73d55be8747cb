/** Routes rows to shard groups, and calls their members with retries. */
@NullMarked
package io.lynse.coordinator.routing;

import org.jspecify.annotations.NullMarked;
