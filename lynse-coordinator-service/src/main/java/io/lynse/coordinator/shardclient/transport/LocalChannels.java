package io.lynse.coordinator.shardclient.transport;

import io.grpc.ManagedChannelBuilder;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.model.page.RowSource;
import io.lynse.model.request.Deadline;
import io.lynse.wire.MemberSearches;
import io.lynse.wire.v1.ReadFence;

import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Connects a coordinator to the replica host in its own process.
 *
 * @param host the address by which the cluster knows that host
 * @param builder returns a builder of an in-process channel
 * @param eventQueries bypasses that channel, because a log query calls every shard group
 * @param rowSources bypasses that channel for small reads, whose rows then need no encoding
 * @param searches returns the searches of a member, which bypass that channel if they are small
 */
public record LocalChannels(
        NodeAddress host,
        Supplier<ManagedChannelBuilder<?>> builder,
        EventQueries eventQueries,
        RowSources rowSources,
        Function<String, MemberSearches> searches) {
    /** The reads of rows of the host's members. */
    public interface RowSources {
        /**
         * Returns the rows of a member. A read ends when its deadline passes or the current gRPC
         * context is cancelled.
         */
        RowSource of(String member, ReadFence fence);
    }

    /** The {@code QueryEvents} call of the host's members. */
    public interface EventQueries {

        /**
         * Blocks until the member responds, the deadline passes, or the current gRPC context is
         * cancelled.
         *
         * @param reserve receives the size of the response, and may block or throw
         * @return the response, which the caller must not modify
         */
        byte[] run(
                String member,
                ReadFence fence,
                byte[] request,
                LongConsumer reserve,
                Deadline deadline);
    }
}
