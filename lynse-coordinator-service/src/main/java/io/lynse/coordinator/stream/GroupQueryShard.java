package io.lynse.coordinator.stream;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadKind;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.QueryShard;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Runs the requests of the query engine on one shard group, with retries on its other members.
 *
 * @param hasRemoteEventsSince tests whether the group has events of a time or later in the object
 *     store
 * @param query the context that the calls of one client query share, or null to call the primary
 */
record GroupQueryShard(
        ShardGroupId group,
        GroupCalls groups,
        BooleanSupplier hasStreams,
        LongPredicate hasRemoteEventsSince,
        @Nullable ReadContext query,
        ReadKind kind)
        implements QueryShard {
    @Override
    public String name() {
        return group.value();
    }

    @Override
    public QueryShard forQuery(ReadContext.From from) {
        return new GroupQueryShard(
                group,
                groups,
                hasStreams,
                hasRemoteEventsSince,
                new ReadContext(ReadContext.Consistency.DEFAULT, from),
                kind);
    }

    @Override
    public QueryShard readingSince(long minTimeNanos) {
        return new GroupQueryShard(
                group,
                groups,
                hasStreams,
                hasRemoteEventsSince,
                query,
                hasRemoteEventsSince.test(minTimeNanos) ? ReadKind.REMOTE_EVENTS : ReadKind.EVENTS);
    }

    @Override
    public byte[] execute(byte[] request, Deadline deadline) {
        return execute(request, _ -> {}, deadline);
    }

    /**
     * Log responses have no marker for an unconfirmed read. Such a read is therefore repeated as a
     * strong read, which needs the group's in-sync members but no metadata quorum.
     */
    @Override
    public byte[] execute(byte[] request, LongConsumer reserve, Deadline deadline) {
        ReadContext context = query == null ? ReadContext.defaults() : query;
        if (context.unconfirmed().isEmpty()) {
            byte[] response = read(request, context, reserve, deadline);
            if (context.unconfirmed().isEmpty()) return response;
        }
        return read(
                request,
                new ReadContext(ReadContext.Consistency.STRONG, ReadContext.From.PRIMARY),
                reserve,
                deadline);
    }

    private byte[] read(
            byte[] request, ReadContext context, LongConsumer reserve, Deadline deadline) {
        var download = new SingleDownload(reserve);
        return groups.read(
                group,
                kind,
                AttemptTimeouts.until(deadline),
                context,
                deadline,
                (node, fence, attempt) ->
                        download.run(own -> node.queryEvents(fence, request, own, attempt))
                                .orElseGet(() -> responseOfOldVersion(node)));
    }

    private byte[] responseOfOldVersion(ShardClient node) {
        if (hasStreams.getAsBoolean())
            throw FormatGate.outdated(FormatLevel.STREAMS, group, node.address().uri());
        return new byte[0];
    }
}
