package io.lynse.events.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.request.RequestId;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.StreamBatch;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Builds the log entries of one ingest request, and records their outcomes. Thread-safe.
 *
 * <p>A write id depends only on the key, the shard and the part number, so a retry through any node
 * produces the same ids.
 */
public final class IngestEntries {
    /** The field that a group names when it rejects an entry for its limit on streams. */
    public static final String STREAM_LIMIT_FIELD = "index";

    /** The log of one shard group. */
    public interface GroupLog {
        /**
         * Appends an entry, and returns when it is applied.
         *
         * @throws LynseException if the entry was rejected or not acknowledged
         */
        SkippedEvents append(EntryType type, BulkMessage entry);
    }

    private final Ingest ingest;
    private final long blockBytesMax;
    private final boolean sendsIds;
    private final StreamLimit limit;
    private final IdWindowSize idWindow;
    private final long digest;
    private final IngestReport report;

    /**
     * Prepares a request.
     *
     * @param requestDigest identifies the content of a request that has a key of the client
     * @param blockBytesMax the raw bytes at which a stream's block is sealed
     * @param sendsIds whether the groups support ids; if not, the events are stored without them
     * @param limit {@link StreamLimit#ORIGINAL}, unless the groups support entries with a limit
     * @param idWindow {@link IdWindowSize#ORIGINAL}, unless the groups support entries with a size
     */
    public IngestEntries(
            Ingest ingest,
            long requestDigest,
            long blockBytesMax,
            boolean sendsIds,
            StreamLimit limit,
            IdWindowSize idWindow) {
        this.ingest = ingest;
        this.blockBytesMax = blockBytesMax;
        this.sendsIds = sendsIds;
        this.limit = limit;
        this.idWindow = idWindow;
        digest = ingest.hasClientKey() ? digest(requestDigest, ingest.parts()) : 0;
        report = new IngestReport(ingest);
    }

    /**
     * The digest also covers how the request was split. If a group was added before a retry, a
     * write id would stand for other events, and a cached result would acknowledge events that are
     * not stored.
     */
    private static long digest(long requestDigest, List<IngestPart> parts) {
        int[] split =
                parts.stream()
                        .sorted(
                                Comparator.comparingInt(IngestPart::shard)
                                        .thenComparingInt(IngestPart::number))
                        .flatMapToInt(part -> IntStream.of(part.shard(), part.events()))
                        .toArray();
        return RequestDigest.ofPart(requestDigest, split);
    }

    /**
     * Returns the id under which a coordinator claims the key, or empty if the client sent none.
     */
    public Optional<RequestId> claim() {
        return ingest.hasClientKey()
                ? Optional.of(new RequestId(ingest.key().streamWriteId("claim"), digest))
                : Optional.empty();
    }

    public IngestReport report() {
        return report;
    }

    /**
     * Appends the parts of one group in order.
     *
     * @throws LynseException the first failure, which the caller must add to the report
     */
    public void appendInOrder(List<IngestPart> parts, GroupLog log) {
        for (IngestPart part : parts) append(part, 0, part.streams().size(), log);
    }

    /**
     * Appends a range of a part's streams. A group rejects a whole entry that would exceed its
     * limit on streams, so the range is then halved until only the excess streams are rejected.
     */
    private void append(IngestPart part, int from, int to, GroupLog log) {
        boolean withIds = sendsIds && part.hasIds();
        SkippedEvents skipped;
        try {
            skipped = log.append(entryType(part, withIds), entry(part, from, to, withIds));
        } catch (LynseException failed) {
            if (!(failed.error()
                            instanceof LynseError.InvalidArgument(String field, String reason, _)
                    && field.equals(STREAM_LIMIT_FIELD))) throw failed;
            if (to - from == 1) {
                report.record(part, from, new IngestReport.Refused(reason));
            } else {
                int middle = (from + to) / 2;
                append(part, from, middle, log);
                append(part, middle, to, log);
            }
            return;
        }
        int start = 0;
        for (int i = from; i < to; i++) {
            int end = start + part.streams().get(i).count();
            report.record(part, i, new IngestReport.Stored(skipped.range(start, end)));
            start = end;
        }
    }

    private boolean carriesLimit(IngestPart part) {
        return part.hasLabelSets() || !limit.equals(StreamLimit.ORIGINAL);
    }

    private boolean carriesIdWindow(boolean withIds) {
        return withIds && !idWindow.equals(IdWindowSize.ORIGINAL);
    }

    private EntryType entryType(IngestPart part, boolean withIds) {
        if (carriesIdWindow(withIds)) return EntryType.APPEND_EVENTS_WITH_ID_WINDOW;
        if (part.hasLabelSets()) return EntryType.APPEND_EVENTS_WITH_LABEL_SETS;
        if (carriesLimit(part)) return EntryType.APPEND_EVENTS_WITH_LIMIT;
        return withIds ? part.idKind().entryType() : EntryType.APPEND_EVENTS;
    }

    private BulkMessage entry(IngestPart part, int from, int to, boolean withIds) {
        String name = "part " + part.number() + " of shard " + part.shard();
        if (to - from < part.streams().size()) name += ", streams " + from + " to " + to;
        var entry =
                AppendEvents.newBuilder()
                        .setWriteId(ByteString.copyFrom(ingest.key().streamWriteId(name)))
                        .setRequestDigest(digest)
                        .setArrivalMillis(ingest.arrivalMillis())
                        .setBlockBytesMax(blockBytesMax);
        if (carriesIdWindow(withIds)) entry.setIdsMax(idWindow.idsMax());
        if (carriesLimit(part) || carriesIdWindow(withIds)) {
            entry.setStreamsMax(limit.streamsMax())
                    .setContentIds(withIds && part.idKind() == IdKind.CONTENT);
        }
        for (IngestPart.StreamEvents events : part.streams().subList(from, to)) {
            entry.addStreams(
                    StreamBatch.newBuilder()
                            .setStream(events.stream())
                            .setEvents(bytes(events.batch()))
                            .setIds(withIds ? bytes(events.ids()) : ByteString.EMPTY));
        }
        return new BulkMessage(entry.build());
    }

    /** Protobuf may read a wrapped buffer by its address, which is unsafe for request memory. */
    private static ByteString bytes(ByteBuffer buffer) {
        return buffer.hasArray()
                ? UnsafeByteOperations.unsafeWrap(buffer.duplicate())
                : ByteString.copyFrom(buffer.duplicate());
    }
}
