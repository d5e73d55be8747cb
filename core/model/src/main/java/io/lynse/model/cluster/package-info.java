/** Identifiers and states of the cluster: nodes, shard groups, epochs, log positions and roles. */
@NullMarked
package io.lynse.model.cluster;

import org.jspecify.annotations.NullMarked;
