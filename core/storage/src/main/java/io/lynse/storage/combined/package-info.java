/**
 * Runs two datasets on one log, so that they share its commits, checkpoints and checkpoint
 * transfers.
 */
@NullMarked
package io.lynse.storage.combined;

import org.jspecify.annotations.NullMarked;
