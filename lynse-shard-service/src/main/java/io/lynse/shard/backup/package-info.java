/** Backups of a standalone node, and the import of copied data directories into an object store. */
@NullMarked
package io.lynse.shard.backup;

import org.jspecify.annotations.NullMarked;
