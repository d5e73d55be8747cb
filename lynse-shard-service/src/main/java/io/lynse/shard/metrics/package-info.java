/** The Prometheus metrics of the members in a process, and of the disk that they share. */
@NullMarked
package io.lynse.shard.metrics;

import org.jspecify.annotations.NullMarked;
