/**
 * The state of all shard groups: their collections, the distribution of events, uploads and
 * restores.
 */
@NullMarked
package io.lynse.backend.status;

import org.jspecify.annotations.NullMarked;
