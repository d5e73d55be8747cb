/**
 * Checkpoint transfer: the manifest of a checkpoint, staging of incoming files, and their atomic
 * installation. The section "Transfers" of docs/internals/storage.md describes the protocol.
 */
@NullMarked
package io.lynse.storage.transfer;

import org.jspecify.annotations.NullMarked;
