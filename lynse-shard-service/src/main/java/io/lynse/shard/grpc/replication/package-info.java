/** Carries log entries and checkpoints between the members of a group. */
@NullMarked
package io.lynse.shard.grpc.replication;

import org.jspecify.annotations.NullMarked;
