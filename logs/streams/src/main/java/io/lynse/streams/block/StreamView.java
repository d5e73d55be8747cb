package io.lynse.streams.block;

import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.query.source.BlockSummary;
import io.lynse.query.source.ChunkMatches;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.LostBlock;
import io.lynse.query.source.StreamSummary;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.streams.commit.CorruptIdsException;
import io.lynse.streams.commit.IdRecords;
import io.lynse.streams.remote.RemoteSegment;
import io.lynse.streams.segment.ChunkEvents;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.EventHash;
import io.lynse.streams.segment.SequenceSet;
import io.lynse.wire.v1.DeleteEvents;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The streams of a replica between two entries. It retains their segments until it is closed. */
public final class StreamView implements EventView {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    // The limits of the deletions that wait for a rewrite. A run takes 16 bytes, in memory and in
    // the manifest.
    private static final int DELETED_RUNS_MAX = 1 << 19;
    private static final int DELETED_RECORDS_MAX = 1000;

    private final StreamTree trees;
    private final IdRecords eventIds;
    private final IdRecords contentIds;
    private final Lsn changedLsn;
    private final Lsn erasureLsn;
    private final long lastSequence;
    private final long version;
    private final long revision;
    private final Runnable unpin;

    StreamView(
            StreamTree trees,
            Runnable unpin,
            IdRecords eventIds,
            IdRecords contentIds,
            Lsn changedLsn,
            Lsn erasureLsn,
            long lastSequence,
            long version,
            long revision) {
        this.trees = trees;
        this.unpin = unpin;
        this.eventIds = eventIds;
        this.contentIds = contentIds;
        this.changedLsn = changedLsn;
        this.erasureLsn = erasureLsn;
        this.lastSequence = lastSequence;
        this.version = version;
        this.revision = revision;
    }

    public static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }

    /** Lists all blocks of each stream, oldest first. */
    public SortedMap<String, List<EventBlock>> blocksByStream() {
        var blocks = new TreeMap<String, List<EventBlock>>();
        trees.all().forEach(each -> blocks.put(each.getKey(), each.getValue().select(_ -> true)));
        return blocks;
    }

    /** Returns the records of the {@link IdWindow} of given ids. */
    public IdRecords eventIds() {
        return eventIds;
    }

    /** Returns the records of the {@link IdWindow} of content ids. */
    public IdRecords contentIds() {
        return contentIds;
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
        return streams("");
    }

    @Override
    public List<StreamSummary> streams(String prefix) {
        return trees.withPrefix(prefix).stream()
                .map(each -> each.getValue().totals().summarize(each.getKey()))
                .toList();
    }

    @Override
    public List<StreamSummary> expiring(long arrivedBeforeMillis) {
        Predicate<BlockTotals> isOld = totals -> totals.oldestArrivalMillis() < arrivedBeforeMillis;
        return trees.all().stream()
                .map(each -> summarize(each.getKey(), each.getValue().select(isOld)))
                .filter(summary -> summary.blocks() > 0)
                .toList();
    }

    @Override
    public List<BlockSummary> blocks(Predicate<String> streams) {
        return trees.all().stream()
                .filter(each -> streams.test(each.getKey()))
                .flatMap(each -> each.getValue().select(_ -> true).stream())
                .map(this::describe)
                .toList();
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
        return blocks.stream()
                .map(BlockTotals::of)
                .reduce(BlockTotals.NONE, BlockTotals::plus)
                .summarize(name);
    }

    @Override
    public List<EventChunk> chunks(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        return ChunkTree.listAll(chunkTrees(stream, minTimeNanos, maxTimeNanos, afterSequence));
    }

    @Override
    public List<ChunkTree> chunkTrees(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        return new ChunkSelection(minTimeNanos, maxTimeNanos, afterSequence)
                .nodes(trees.blocksOf(stream));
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
        return trees.select(_ -> true).stream();
    }

    private Stream<LostBlock> describeLost(Predicate<RemoteSegment> isLost) {
        return allBlocks()
                .flatMap(block ->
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
    public EventView without(Set<Long> blocks) {
        StreamTree rest = trees;
        for (EventBlock block : trees.select(_ -> true)) {
            if (!blocks.contains(block.firstSequence())) continue;
            BlockTree others = rest.blocksOf(block.stream()).without(block.firstSequence());
            rest =
                    others.isEmpty()
                            ? rest.without(block.stream())
                            : rest.with(block.stream(), others);
        }
        return new StreamView(
                rest,
                () -> {},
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
        for (EventBlock block : trees.select(BlockTotals::hasDeletions)) {
            records += block.deleted().size();
            for (DeletedEvents each : block.deleted()) runs += each.sequences().runs();
        }
        return runs < DELETED_RUNS_MAX && records < DELETED_RECORDS_MAX;
    }

    @Override
    public DeleteEvents describeDeletion(String stream, List<ChunkMatches> matches) {
        var byBlock = new TreeMap<Long, DeletionTotals>();
        BlockTree tree = trees.blocksOf(stream);
        for (ChunkMatches match : matches) {
            EventBlock block = Objects.requireNonNull(tree.floor(match.chunk().firstSequence()));
            DeletionTotals totals =
                    byBlock.computeIfAbsent(block.firstSequence(), _ -> new DeletionTotals());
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
        byBlock.forEach((firstSequence, totals) -> {
            long[] deltas = SequenceSet.of(totals.sequences.build().sorted().toArray()).deltas();
            if (deltas.length == 0) return;
            entry.addBlocksBuilder()
                    .setFirstSequence(firstSequence)
                    .addAllRuns(LongStream.of(deltas).boxed().toList())
                    .setRawBytes(totals.rawBytes)
                    .setEventHash(totals.eventHash);
        });
        return entry.build();
    }

    private static final class DeletionTotals {
        final LongStream.Builder sequences = LongStream.builder();
        long rawBytes;
        long eventHash;
    }

    /**
     * Returns a checksum of the stream names, the blocks, the events and their ids, which does not
     * depend on flushes, merges and uploads. Reads no segment. Returns null if a segment is known
     * to be corrupt.
     *
     * @throws CorruptIdsException if a mapped id file is corrupt
     */
    public @Nullable RowChecksum checksum() {
        long events = 0;
        long sum = lastSequence;
        for (Map.Entry<String, List<EventBlock>> stream : blocksByStream().entrySet()) {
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
        for (IdRecords window : List.of(eventIds, contentIds)) {
            window.buffers().forEach(ids::update);
            if (window.isResized())
                ids.update(ByteBuffer.allocate(Integer.BYTES).putInt(window.idsMax()).array());
        }
        return new RowChecksum(events, sum + ids.getValue());
    }

    @Override
    public void close() {
        unpin.run();
    }
}
