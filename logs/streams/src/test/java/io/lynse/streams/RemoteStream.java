package io.lynse.streams;

import com.google.protobuf.ByteString;

import io.lynse.events.extract.LineParser;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;
import io.lynse.wire.v1.StreamBatch;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** A replica with the stream {@code main}, whose blocks move to an observed directory store. */
final class RemoteStream implements AutoCloseable {
    static final long CACHE_BYTES = 1 << 30;

    final ObservedStore store;
    TestStreams node;
    private final Path directory;
    private final ShardQueryExecutor executor;
    private long nextSecond;

    RemoteStream(Path directory) {
        this(directory, 0);
    }

    RemoteStream(Path directory, long resultCacheBytes) {
        executor =
                new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, resultCacheBytes));
        this.directory = directory;
        store = new ObservedStore(directory.resolve("store"));
        node = open(CACHE_BYTES);
    }

    private TestStreams open(long cacheBytes) {
        var opened =
                new TestStreams(
                        directory.resolve("node"),
                        StreamSettings.defaults(Compression.LZ4),
                        new SegmentCache(store, directory.resolve("cache"), cacheBytes));
        opened.replica();
        return opened;
    }

    /** Restarts the process, which resets the statistics and empties the cache of data. */
    void restart(long cacheBytes) {
        node.close();
        node = open(cacheBytes);
        store.gets.clear();
    }

    /** Seals a block with one segment. The time of an event is its number in seconds. */
    void appendBlock(long arrivalMillis, List<String> lines) {
        appendBlock(arrivalMillis, lines, () -> nextSecond++ * 1_000_000_000);
    }

    void appendBlock(long arrivalMillis, List<String> lines, LongSupplier nextTimeNanos) {
        var writer = new EventBatchWriter();
        var parser = new LineParser(0);
        for (String line : lines) {
            LogEvent event = new LogEvent().reset(line);
            parser.parse(event);
            writer.add(event.setTime(nextTimeNanos.getAsLong()));
        }
        node.submit(
                TestStreams.entry(arrivalMillis, 1)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream("main")
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
    }

    /** Makes all blocks remote, and waits until their local files are deleted. */
    void upload() {
        TestStreams.waitUntil(
                () -> node.dataset().readyUploads().size() == node.dataset().pendingBlocks());
        node.upload(store).forEach(node::submit);
        node.replica().leaseCheckpoint(node.replica().nodeId()).close();
        TestStreams.waitUntil(() -> node.files(".seg").isEmpty());
    }

    long storedBytes() {
        return store.list("").stream().mapToLong(ObjectStore.ObjectInfo::bytes).sum();
    }

    SegmentCache.CacheStats stats() {
        return node.resources.cacheStats();
    }

    DistributedQueries queries() {
        var shard =
                new QueryShard() {
                    @Override
                    public String name() {
                        return "shard";
                    }

                    @Override
                    public byte[] execute(byte[] request, Deadline deadline) {
                        return executor.execute(request, node.dataset(), deadline);
                    }
                };
        return new DistributedQueries(() -> List.of(shard), 64 << 20);
    }

    List<Map<String, Object>> run(String text) {
        return run(LogQuery.of("from main | " + text), Duration.ofMinutes(5));
    }

    List<Map<String, Object>> run(LogQuery query, Duration timeout) {
        var rows = new ArrayList<Map<String, Object>>();
        queries().run(query, 0, Long.MAX_VALUE, rows::add, Deadline.after(timeout));
        return rows;
    }

    long queryMemoryBytes() {
        return executor.stats().memoryBytes();
    }

    @Override
    public void close() {
        executor.close();
        node.close();
    }
}
