/** The state of all shard groups: the distribution of events, uploads and restores. */
@NullMarked
package io.lynse.backend.status;

import org.jspecify.annotations.NullMarked;
