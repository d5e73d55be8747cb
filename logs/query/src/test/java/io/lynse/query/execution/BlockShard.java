package io.lynse.query.execution;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * A shard with blocks of four segments, which have two chunks of five events. It counts its reads.
 */
final class BlockShard implements QueryShard, EventSource, EventView {
    static final int CHUNK_EVENTS = 5;
    static final int BLOCK_EVENTS = 8 * CHUNK_EVENTS;

    final AtomicInteger listedSegments = new AtomicInteger();
    final AtomicInteger openedChunks = new AtomicInteger();

    /** The most chunks that were listed, or whose segment was, before they were opened. */
    final AtomicInteger waitingChunksPeak = new AtomicInteger();

    private final AtomicInteger waitingChunks = new AtomicInteger();
    private final ShardQueryExecutor executor;
    private final boolean hasHashes;
    private final List<EventChunk> chunks = new ArrayList<>();
    private long lastSequence;

    /**
     * @param hasHashes false for a shard whose results are never cached
     */
    BlockShard(ShardQueryExecutor executor, boolean hasHashes) {
        this.executor = executor;
        this.hasHashes = hasHashes;
    }

    void append(List<LogEvent> events) {
        for (List<LogEvent> part : split(events, CHUNK_EVENTS)) {
            var writer = new EventBatchWriter();
            part.forEach(writer::add);
            var chunk =
                    new BatchChunk(
                            List.of(
                                    new BatchChunk.Numbered(
                                            lastSequence + 1, EventBatch.parse(writer.toBytes()))));
            chunks.add(
                    new CountedChunk(
                            this,
                            chunk,
                            chunk.size(),
                            chunk.minTimeNanos(),
                            chunk.maxTimeNanos(),
                            chunk.firstSequence(),
                            chunk.lastSequence()));
            lastSequence += part.size();
        }
    }

    private record CountedChunk(
            BlockShard shard,
            EventChunk chunk,
            int size,
            long minTimeNanos,
            long maxTimeNanos,
            long firstSequence,
            long lastSequence)
            implements EventChunk {
        @Override
        public ChunkReader open() {
            shard.openedChunks.incrementAndGet();
            shard.waitingChunksPeak.accumulateAndGet(
                    shard.waitingChunks.getAndDecrement(), Math::max);
            return chunk.open();
        }
    }

    private static <T> List<List<T>> split(List<T> items, int size) {
        return items.stream().gather(Gatherers.windowFixed(size)).toList();
    }

    DistributedQueries queries() {
        return new DistributedQueries(() -> List.of(this), 64 << 20);
    }

    @Override
    public List<ChunkTree> chunkTrees(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        Predicate<ChunkTree> overlaps =
                node ->
                        node.extent().maxTimeNanos() >= minTimeNanos
                                && node.extent().minTimeNanos() <= maxTimeNanos;
        return split(chunks, 8).stream()
                .<ChunkTree>map(block ->
                        new ChunkTree.Block(
                                extentOf(block),
                                hash(block.size() == 8),
                                false,
                                null,
                                () ->
                                        split(block, 2).stream()
                                                .map(this::leaf)
                                                .filter(overlaps)
                                                .toList()))
                .filter(overlaps)
                .toList();
    }

    private ChunkTree leaf(List<EventChunk> segment) {
        waitingChunks.addAndGet(segment.size());
        return new ChunkTree.Leaf(
                extentOf(segment),
                hash(segment.size() == 2),
                false,
                false,
                () -> {
                    listedSegments.incrementAndGet();
                    return () -> segment;
                });
    }

    private OptionalLong hash(boolean isComplete) {
        return hasHashes && isComplete ? OptionalLong.of(1) : OptionalLong.empty();
    }

    private static Extent extentOf(List<EventChunk> some) {
        return some.stream().map(Extent::of).reduce(Extent.EMPTY, Extent::plus);
    }

    @Override
    public List<EventChunk> chunks(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        return ChunkTree.listAll(chunkTrees(stream, minTimeNanos, maxTimeNanos, afterSequence));
    }

    @Override
    public String name() {
        return "blocks";
    }

    @Override
    public byte[] execute(byte[] request, Deadline deadline) {
        return executor.execute(request, this, deadline);
    }

    @Override
    public EventView view() {
        return this;
    }

    @Override
    public void awaitEventsAfter(long sequence, Deadline deadline) {}

    @Override
    public long lastSequence() {
        return lastSequence;
    }

    @Override
    public long version() {
        return lastSequence;
    }

    @Override
    public List<StreamSummary> streams() {
        Extent all = extentOf(chunks);
        return List.of(
                new StreamSummary(
                        "main",
                        all.events(),
                        0,
                        0,
                        0,
                        1,
                        1,
                        all.minTimeNanos(),
                        all.maxTimeNanos(),
                        0));
    }

    @Override
    public void close() {}
}
