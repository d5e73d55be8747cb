package io.lynse.shard.database;

import io.lynse.backend.LogBackend;
import io.lynse.engine.Engine;
import io.lynse.error.LynseException;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestEntries;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.StreamLimit;
import io.lynse.maintenance.retention.RetentionLoop;
import io.lynse.maintenance.retention.RuleLoop;
import io.lynse.maintenance.retention.StreamDrops;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.QueryShard;
import io.lynse.shard.entry.StandaloneWriter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.LogSettingsWire;
import io.lynse.wire.RetentionWire;
import io.lynse.wire.v1.ApplyRetention;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.RecordedLogSettings;

import java.util.List;

/**
 * Stores and reads the log events of a standalone node, which is a single shard. A cluster member
 * rejects reads as well as writes, because it has only a part of each stream.
 */
public final class StandaloneLogBackend
        implements LogBackend, RetentionLoop.Target, RuleLoop.Target, StreamDrops.Target {
    private static final String OPERATION = "send log requests";

    private final NodeMembership membership;
    private final StandaloneEntries entries;
    private final LocalShard shard;
    private final long blockBytesMax;

    /**
     * Creates the backend.
     *
     * @param blockBytesMax the raw bytes at which a stream's block is sealed
     */
    public StandaloneLogBackend(
            Engine engine, NodeMembership membership, ReplicaStreams streams, long blockBytesMax) {
        this.membership = membership;
        this.entries = new StandaloneEntries(new StandaloneWriter(engine, membership));
        this.shard = new LocalShard(streams, membership);
        this.blockBytesMax = blockBytesMax;
    }

    private record LocalShard(ReplicaStreams streams, NodeMembership membership)
            implements QueryShard {
        @Override
        public String name() {
            return "local";
        }

        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            membership.requireStandalone(OPERATION);
            return streams.execute(request, deadline);
        }
    }

    @Override
    public List<QueryShard> shards() {
        membership.requireStandalone(OPERATION);
        return List.of(shard);
    }

    @Override
    public int replicationFactor() {
        return 1;
    }

    /**
     * A key needs no claim: every request with the key starts with the same write id in the same
     * log.
     */
    @Override
    public IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline) {
        membership.requireStandalone(OPERATION);
        shard.streams().blockCapacity().requireRoom("store log events");
        shard.streams().enableFormats(membership.finalizedLevel());
        var request =
                new IngestEntries(
                        ingest,
                        ingest.digest(),
                        ingest.blockBytesMax(blockBytesMax, shard.streams().logSettings(), 1),
                        allowsIds(ingest),
                        StreamLimit.atLevel(membership.finalizedLevel()),
                        IdWindowSize.ORIGINAL);
        try {
            request.appendInOrder(
                    ingest.parts(), (type, entry) -> append(type, entry, memory, deadline));
        } catch (LynseException failed) {
            request.report().failRemaining(ingest.parts(), failed.error());
        }
        return request.report();
    }

    /** No request asks for content ids, so they must not be what prevents a rollback. */
    private boolean allowsIds(Ingest ingest) {
        return membership.finalizedLevel() >= FormatLevel.LOKI.number()
                || ingest.parts().stream().noneMatch(part -> part.idKind() == IdKind.CONTENT)
                || shard.streams().usesContentIds();
    }

    /**
     * Encodes the entry on the heap, so that a large request is charged for only one entry at a
     * time.
     */
    private SkippedEvents append(
            EntryType type, BulkMessage entry, RequestMemory memory, Deadline deadline) {
        memory.countHeap(entry.size());
        try {
            ApplyResult.Result result =
                    entries.apply(type, entry, RequestMemory.unbounded(), deadline);
            return StandaloneEntries.expect(ApplyResult.EventsAppended.class, result).skipped();
        } finally {
            memory.uncountHeap(entry.size());
        }
    }

    void record(LogSettings settings, Deadline deadline) {
        if (!settings.ingestRates().isEmpty())
            FormatLevel.TENANTS.requireEnabled(
                    membership.finalizedLevel(), "ingest rates of streams");
        RecordedLogSettings message = LogSettingsWire.message(settings);
        // An older build must refuse an entry with rules, and must accept any other.
        if (settings.rules().isEmpty()) {
            entries.apply(
                    EntryType.EXPIRE_BLOCKS,
                    ExpireBlocks.newBuilder().setSettings(message).build(),
                    deadline);
        } else {
            entries.apply(
                    EntryType.APPLY_RETENTION,
                    ApplyRetention.newBuilder().setSettings(message).build(),
                    deadline);
        }
    }

    @Override
    public void requireDropSupport(Deadline deadline) {
        membership.requireStandalone(OPERATION);
    }

    @Override
    public void drop(QueryShard target, String stream, Deadline deadline) {
        entries.apply(EntryType.DROP_STREAM, RetentionWire.dropStream(stream), deadline);
    }

    @Override
    public void applyRetention(QueryShard target, BlockExpiry expiry, Deadline deadline) {
        entries.apply(EntryType.APPLY_RETENTION, RetentionWire.message(expiry), deadline);
    }

    @Override
    public List<QueryShard> shardsToExpire() {
        // Without streams, the log must not get an entry that an older version cannot read.
        boolean standalone = membership.state().persistent().assignment() == null;
        return standalone && shard.streams().hasStreams() ? List.of(shard) : List.of();
    }

    @Override
    public void expire(QueryShard expired, long arrivedBeforeMillis, Deadline deadline) {
        entries.apply(
                EntryType.EXPIRE_BLOCKS,
                ExpireBlocks.newBuilder().setArrivedBeforeMillis(arrivedBeforeMillis).build(),
                deadline);
    }

    @Override
    public boolean allNodesRotate() {
        return false;
    }

    @Override
    public boolean hasRoomToSpread() {
        return true;
    }

    @Override
    public boolean allowsLabelSets() {
        return isFinalized(FormatLevel.LABEL_SETS);
    }

    @Override
    public boolean isFinalized(FormatLevel level) {
        return membership.finalizedLevel() >= level.number();
    }

    @Override
    public boolean maySpread() {
        return true;
    }

    @Override
    public GroupCounts groupCounts() {
        return GroupCounts.fixed(shards().size());
    }

    @Override
    public LabelRouting labelRouting() {
        return LabelRouting.ALWAYS;
    }

    @Override
    public DeletionTarget deletionTarget() {
        return new DeletionTarget() {
            @Override
            public void requireDeletionSupport(Deadline deadline) {
                membership.requireStandalone(OPERATION);
            }

            @Override
            public EntryWriter beforeSearch(QueryShard searched) {
                return (entry, deadline) ->
                        StandaloneEntries.expect(
                                        ApplyResult.RowsChanged.class,
                                        entries.apply(
                                                EntryType.DELETE_EVENTS, entry.message(), deadline))
                                .count();
            }
        };
    }
}
