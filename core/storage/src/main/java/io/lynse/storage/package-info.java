/**
 * Durable, replicable storage of one replica: opens the data directory and connects the log to a
 * dataset.
 */
@NullMarked
package io.lynse.storage;

import org.jspecify.annotations.NullMarked;
