/** Checkpoints: the catalog file, the order in which files become durable, and pins for backups. */
@NullMarked
package io.lynse.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
