/** Rebuilds the metadata of a cluster of equal nodes from the nodes that survived a lost quorum. */
@NullMarked
package io.lynse.coordinator.recovery;

import org.jspecify.annotations.NullMarked;
