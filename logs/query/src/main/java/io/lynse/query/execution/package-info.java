/** Runs log queries: the shard side, the coordinator side, and the messages between them. */
@NullMarked
package io.lynse.query.execution;

import org.jspecify.annotations.NullMarked;
