package io.lynse.streams.block;

import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.query.source.BlockSummary;
import io.lynse.query.source.ChunkMatches;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventSnapshot;
import io.lynse.query.source.LostBlock;
import io.lynse.query.source.StreamSummary;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.streams.remote.RemoteSegment;
import io.lynse.streams.segment.ChunkEvents;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.EventHash;
import io.lynse.streams.segment.MaskedChunk;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SequenceSet;
import io.lynse.wire.v1.DeleteEvents;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The streams of a replica between two entries. It retains their segments until it is closed. */
public final class StreamSnapshot implements EventSnapshot {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    // The limits of the deletions that wait for a rewrite. A run takes 16 bytes, in memory and in
    // the manifest.
    private static final int DELETED_RUNS_MAX = 1 << 19;
    private static final int DELETED_RECORDS_MAX = 1000;

    private final SortedMap<String, List<EventBlock>> blocksByStream;
    private final ByteBuffer eventIds;
    private final ByteBuffer contentIds;
    private final Lsn changedLsn;
    private final Lsn erasureLsn;
    private final long lastSequence;
    private final long version;
    private final long revision;
    private final AtomicBoolean closed = new AtomicBoolean();

    StreamSnapshot(
            SortedMap<String, List<EventBlock>> blocksByStream,
            ByteBuffer eventIds,
            ByteBuffer contentIds,
            Lsn changedLsn,
            Lsn erasureLsn,
            long lastSequence,
            long version,
            long revision) {
        this.blocksByStream = Collections.unmodifiableSortedMap(blocksByStream);
        this.eventIds = eventIds;
        this.contentIds = contentIds;
        this.changedLsn = changedLsn;
        this.erasureLsn = erasureLsn;
        this.lastSequence = lastSequence;
        this.version = version;
        this.revision = revision;
        forEachSegment(StoredSegment::retain);
    }

    public static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }

    /** Returns the blocks of each stream, oldest first. The caller must not modify the lists. */
    public SortedMap<String, List<EventBlock>> blocksByStream() {
        return blocksByStream;
    }

    /** Returns the records of the {@link IdWindow} of given ids. */
    public ByteBuffer eventIds() {
        return eventIds.duplicate();
    }

    /** Returns the records of the {@link IdWindow} of content ids. */
    public ByteBuffer contentIds() {
        return contentIds.duplicate();
    }

    /** See {@link StreamTable#changedLsn}. */
    public Lsn changedLsn() {
        return changedLsn;
    }

    /** See {@link StreamTable#erasureLsn}. */
    public Lsn erasureLsn() {
        return erasureLsn;
    }

    /** See {@link StreamTable#revision}. */
    public long revision() {
        return revision;
    }

    @Override
    public long lastSequence() {
        return lastSequence;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public List<StreamSummary> streams() {
        return blocksByStream.entrySet().stream()
                .map(each -> summarize(each.getKey(), each.getValue()))
                .toList();
    }

    @Override
    public List<StreamSummary> expiring(long arrivedBeforeMillis) {
        return blocksByStream.entrySet().stream()
                .map(
                        each ->
                                summarize(
                                        each.getKey(),
                                        each.getValue().stream()
                                                .filter(
                                                        block ->
                                                                block.lastArrivalMillis()
                                                                        < arrivedBeforeMillis)
                                                .toList()))
                .filter(summary -> summary.blocks() > 0)
                .toList();
    }

    @Override
    public List<BlockSummary> blocks() {
        return allBlocks().map(this::describe).toList();
    }

    private BlockSummary describe(EventBlock block) {
        StreamSummary size = summarize(block.stream(), List.of(block));
        return new BlockSummary(
                block.stream(),
                block.firstSequence(),
                block.firstArrivalMillis(),
                block.lastArrivalMillis(),
                block.sealed(),
                size.events(),
                size.rawBytes(),
                size.storedBytes());
    }

    private static StreamSummary summarize(String name, List<EventBlock> blocks) {
        long events = 0;
        long buffered = 0;
        long rawBytes = 0;
        long storedBytes = 0;
        int segments = 0;
        long minTime = Long.MAX_VALUE;
        long maxTime = Long.MIN_VALUE;
        long oldestArrival = Long.MAX_VALUE;
        for (EventBlock block : blocks) {
            events += block.events();
            buffered += block.bufferedEvents();
            rawBytes += block.rawBytes();

            minTime = Math.min(minTime, block.buffer().minTimeNanos());
            maxTime = Math.max(maxTime, block.buffer().maxTimeNanos());
            oldestArrival = Math.min(oldestArrival, block.lastArrivalMillis());
            for (SegmentDescription file : block.descriptions()) {
                segments++;

                storedBytes += file.bytes();
                minTime = Math.min(minTime, file.minTimeNanos());
                maxTime = Math.max(maxTime, file.maxTimeNanos());
            }
        }
        return new StreamSummary(
                name,
                events,
                buffered,
                rawBytes,
                storedBytes,
                blocks.size(),
                segments,
                minTime,
                maxTime,
                oldestArrival);
    }

    @Override
    public List<EventChunk> chunks(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        Predicate<SegmentDescription> inRange =
                file ->
                        file.lastSequence() > afterSequence
                                && file.maxTimeNanos() >= minTimeNanos
                                && file.minTimeNanos() <= maxTimeNanos;
        var chunks = new ArrayList<EventChunk>();
        var remote = new ArrayList<RemoteSegment>();
        var deleted = new ArrayList<DeletedEvents>();
        for (EventBlock block : blocksByStream.getOrDefault(stream, List.of())) {
            deleted.addAll(block.deleted());
            for (RemoteSegment segment : block.remote()) {
                if (segment.object().description().lastSequence() > afterSequence
                        && segment.object().overlaps(minTimeNanos, maxTimeNanos))
                    remote.add(segment);
            }
            for (StoredSegment segment : block.segments()) {
                if (!inRange.test(segment.description())) continue;
                String corruption = segment.corruption();
                if (corruption != null) {
                    throw unavailable(
                            "stream "
                                    + stream
                                    + " cannot be read on this node: "
                                    + corruption
                                    + ". A member of a shard group is rebuilt from an intact"
                                    + " member. On a standalone node, restore the data directory"
                                    + " from a backup, or query another time range");
                }
                chunks.addAll(segment.file().chunks());
            }
            chunks.addAll(block.buffer().chunksAfter(afterSequence));
        }
        chunks.addAll(0, RemoteSegment.chunks(remote));
        chunks.removeIf(
                chunk ->
                        chunk.lastSequence() <= afterSequence
                                || chunk.maxTimeNanos() < minTimeNanos
                                || chunk.minTimeNanos() > maxTimeNanos);
        return MaskedChunk.mask(chunks, deleted);
    }

    @Override
    public @Nullable LostBlock lostBlockOf(LynseException failure) {
        return describeLost(segment -> segment.isReportedLostBy(failure)).findFirst().orElse(null);
    }

    @Override
    public List<LostBlock> findLostBlocks(
            Predicate<String> streams, long minTimeNanos, long maxTimeNanos) {
        List<RemoteSegment> inRange =
                allBlocks()
                        .filter(block -> streams.test(block.stream()))
                        .flatMap(block -> block.remote().stream())
                        .filter(segment -> segment.object().overlaps(minTimeNanos, maxTimeNanos))
                        .toList();
        return describeLost(RemoteSegment.findLost(inRange)::contains).toList();
    }

    private Stream<EventBlock> allBlocks() {
        return blocksByStream.values().stream().flatMap(List::stream);
    }

    private Stream<LostBlock> describeLost(Predicate<RemoteSegment> isLost) {
        return allBlocks()
                .flatMap(
                        block ->
                                block.remote().stream()
                                        .filter(isLost)
                                        .limit(1)
                                        .map(segment -> describeLost(block, segment)));
    }

    private static LostBlock describeLost(EventBlock block, RemoteSegment segment) {
        StreamSummary size = summarize(block.stream(), List.of(block));
        return new LostBlock(
                block.stream(),
                block.firstSequence(),
                size.events(),
                size.minTimeNanos(),
                size.maxTimeNanos(),
                segment.location());
    }

    @Override
    public EventSnapshot without(Set<Long> blocks) {
        SortedMap<String, List<EventBlock>> rest =
                allBlocks()
                        .filter(block -> !blocks.contains(block.firstSequence()))
                        .collect(
                                Collectors.groupingBy(
                                        EventBlock::stream, TreeMap::new, Collectors.toList()));
        return new StreamSnapshot(
                rest,
                eventIds,
                contentIds,
                changedLsn,
                erasureLsn,
                lastSequence,
                version,
                revision);
    }

    @Override
    public boolean acceptsDeletion() {
        long runs = 0;
        long records = 0;
        for (List<EventBlock> blocks : blocksByStream.values()) {
            for (EventBlock block : blocks) {
                records += block.deleted().size();
                for (DeletedEvents each : block.deleted()) runs += each.sequences().runs();
            }
        }
        return runs < DELETED_RUNS_MAX && records < DELETED_RECORDS_MAX;
    }

    @Override
    public DeleteEvents describeDeletion(String stream, List<ChunkMatches> matches) {
        var byBlock = new TreeMap<Long, BlockTotals>();
        for (EventBlock block : blocksByStream.getOrDefault(stream, List.of()))
            byBlock.put(block.firstSequence(), new BlockTotals());
        for (ChunkMatches match : matches) {
            BlockTotals totals = byBlock.floorEntry(match.chunk().firstSequence()).getValue();
            SequenceSet selected = SequenceSet.of(match.sequences());
            ChunkEvents.forEach(
                    match.chunk(),
                    (sequence, event) -> {
                        if (!selected.contains(sequence)) return;
                        totals.sequences.add(sequence);
                        totals.rawBytes += event.rawLength();
                        totals.eventHash += EventHash.of(sequence, event);
                    });
        }
        var entry = DeleteEvents.newBuilder().setStream(stream).setErasureLsn(erasureLsn.value());
        byBlock.forEach(
                (firstSequence, totals) -> {
                    long[] deltas =
                            SequenceSet.of(totals.sequences.build().sorted().toArray()).deltas();
                    if (deltas.length == 0) return;
                    entry.addBlocksBuilder()
                            .setFirstSequence(firstSequence)
                            .addAllRuns(LongStream.of(deltas).boxed().toList())
                            .setRawBytes(totals.rawBytes)
                            .setEventHash(totals.eventHash);
                });
        return entry.build();
    }

    private static final class BlockTotals {
        final LongStream.Builder sequences = LongStream.builder();
        long rawBytes;
        long eventHash;
    }

    /**
     * Returns a checksum of the stream names, the blocks, the events and their ids, which does not
     * depend on flushes, merges and uploads. Reads no file. Returns null if a segment is known to
     * be corrupt.
     */
    public @Nullable RowChecksum checksum() {
        long events = 0;
        long sum = lastSequence;
        for (Map.Entry<String, List<EventBlock>> stream : blocksByStream.entrySet()) {
            var hash = Hashing.xxh3_64().hashStream().putString(stream.getKey());
            for (EventBlock block : stream.getValue()) {
                if (block.corruption() != null) return null;
                events += block.events();
                hash.putLong(block.firstSequence())
                        .putLong(block.firstArrivalMillis())
                        .putLong(block.lastArrivalMillis())
                        .putBoolean(block.sealed())
                        .putLong(block.eventHash());
            }
            sum += hash.getAsLong();
        }
        // Without ids, the checksum must equal that of a build that does not support them.
        var ids = new CRC32C();
        ids.update(eventIds());
        ids.update(contentIds());
        return new RowChecksum(events, sum + ids.getValue());
    }

    private void forEachSegment(Consumer<StoredSegment> action) {
        for (List<EventBlock> blocks : blocksByStream.values()) {
            for (EventBlock block : blocks) block.segments().forEach(action);
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) forEachSegment(StoredSegment::release);
    }
}
