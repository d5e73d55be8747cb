/** Uploads the checkpoints of a primary or a standalone node to the object store. */
@NullMarked
package io.lynse.shard.upload;

import org.jspecify.annotations.NullMarked;
