/** The shard node, which serves the storage engine over the network. */
@NullMarked
package io.lynse.shard;

import org.jspecify.annotations.NullMarked;
