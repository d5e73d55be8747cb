/**
 * The interfaces through which storage applies entries to a dataset, checkpoints it and verifies
 * it.
 */
@NullMarked
package io.lynse.storage.dataset;

import org.jspecify.annotations.NullMarked;
