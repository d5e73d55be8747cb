/** Restores a shard group or a whole cluster from the object store. */
@NullMarked
package io.lynse.coordinator.restore;

import org.jspecify.annotations.NullMarked;
