/** The log streams of the replicas in this process: their shared resources, and query execution. */
@NullMarked
package io.lynse.shard.stream;

import org.jspecify.annotations.NullMarked;
