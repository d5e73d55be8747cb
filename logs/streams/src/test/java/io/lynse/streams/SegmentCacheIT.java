package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.request.Deadline;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventView;
import io.lynse.streams.remote.SegmentCache;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queries over remote blocks. Each block is one segment, with its own time. */
class SegmentCacheIT {
    private static final int BLOCKS = 25;
    private static final int BLOCK_EVENTS = 120;
    private static final int LINE_LENGTH_MIN = 200;
    private static final String SCAN = "from main | stats max(_raw), dc(_raw)";
    private static final String ROWS = "from main | fields _raw";

    @TempDir Path temporary;
    private ObservedStore store;
    private TestStreams node;
    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));
    private List<Map<String, Object>> localScan = List.of();
    private List<Map<String, Object>> localRows = List.of();
    private long storedBytes;

    @BeforeEach
    void uploadBlocks() {
        store = new ObservedStore(temporary.resolve("store"));
        node = open(0);
        var random = new Random(1);
        for (int block = 0; block < BLOCKS; block++) {
            // The length of a line is its time.
            int length = LINE_LENGTH_MIN + 2 * block;
            String[] lines =
                    IntStream.range(0, BLOCK_EVENTS)
                            .mapToObj(_ -> randomLine(random, length))
                            .toArray(String[]::new);
            node.append(1, 1, "main", lines);
        }
        node.append("local", "line");
        TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == BLOCKS);
        localScan = run(LogQuery.of(SCAN));
        localRows = run(LogQuery.of(ROWS));
        node.upload(store).forEach(node::submit);
        storedBytes = store.list("").stream().mapToLong(ObjectStore.ObjectInfo::bytes).sum();
    }

    private static String randomLine(Random random, int length) {
        var bytes = new byte[length / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    @AfterEach
    void stop() {
        executor.close();
        node.close();
    }

    private TestStreams open(long cacheBytes) {
        return new TestStreams(
                temporary.resolve("node"),
                TestStreams.LARGE,
                new SegmentCache(store, temporary.resolve("cache"), cacheBytes));
    }

    private void restartWithCache(long bytes) {
        node.close();
        node = open(bytes);
        node.replica();
    }

    private List<Map<String, Object>> run(LogQuery query) {
        return run(query, Duration.ofMinutes(1));
    }

    private List<Map<String, Object>> run(LogQuery query, Duration timeout) {
        StreamDataset dataset = node.dataset();
        var shard =
                new QueryShard() {
                    @Override
                    public String name() {
                        return "shard";
                    }

                    @Override
                    public byte[] execute(byte[] request, Deadline deadline) {
                        return executor.execute(request, dataset, deadline);
                    }
                };
        var rows = new ArrayList<Map<String, Object>>();
        new DistributedQueries(() -> List.of(shard), 64 << 20)
                .run(query, 0, Long.MAX_VALUE, rows::add, Deadline.after(timeout));
        return rows;
    }

    private CompletableFuture<List<Map<String, Object>>> start(String text) {
        return CompletableFuture.supplyAsync(
                () -> run(LogQuery.of(text)), Thread::startVirtualThread);
    }

    private List<Path> cachedFiles() {
        try (Stream<Path> files = Files.list(temporary.resolve("cache"))) {
            return files.toList();
        } catch (IOException notCreated) {
            return List.of();
        }
    }

    /** The files are listed first, so all that are counted have existed at the same time. */
    private long cachedBytes() {
        return cachedFiles().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    @Test
    void concurrentScansOfTenTimesTheCacheSizeStayWithinIt() {
        long bytesMax = storedBytes / 10;
        restartWithCache(bytesMax);
        var peak = new AtomicLong();
        Runnable measure =
                () -> {
                    peak.accumulateAndGet(cachedBytes(), Math::max);
                    peak.accumulateAndGet(node.resources.cacheStats().bytes(), Math::max);
                };
        store.beforeGet = _ -> measure.run();

        assertThat(run(LogQuery.of(SCAN))).isEqualTo(localScan);
        assertThat(store.gets).doesNotHaveDuplicates().hasSize(2 * BLOCKS);

        var scans = Stream.of(SCAN, SCAN, SCAN, SCAN).map(this::start).toList();
        CompletableFuture<List<Map<String, Object>>> rows = start(ROWS);
        while (!rows.isDone()) measure.run();
        assertThat(rows.join()).hasSize(BLOCKS * BLOCK_EVENTS).isEqualTo(localRows);
        scans.forEach(scan -> assertThat(scan.join()).isEqualTo(localScan));
        assertThat(peak.get()).isPositive().isLessThanOrEqualTo(bytesMax);
        assertThat(node.resources.cacheStats().evictions()).isPositive();
    }

    /** Adds a remote segment with two chunks, and returns its events. */
    private List<String> uploadTwoChunks(String stream) {
        var random = new Random(2);
        String[] lines =
                IntStream.range(0, 9000)
                        .mapToObj(_ -> randomLine(random, 16))
                        .toArray(String[]::new);
        node.append(1, 1, stream, lines);
        TestStreams.waitUntil(() -> !node.dataset().readyUploads().isEmpty());
        List<String> local = node.events(stream);
        node.upload(store).forEach(node::submit);
        return local;
    }

    @Test
    void anOpenReaderOutlastsTheEvictionOfItsChunk() {
        List<String> local = uploadTwoChunks("first");
        restartWithCache(storedBytes);
        assertThat(node.events("first")).isEqualTo(local);

        try (EventView view = node.dataset().view();
                ChunkReader reader =
                        view.chunks("first", Long.MIN_VALUE, Long.MAX_VALUE, 0).getFirst().open()) {
            assertThat(reader.timesNanos()).isNotEmpty();
            node.resources.cache.evict(Long.MAX_VALUE);

            assertThat(cachedFiles()).isEmpty();
            assertThat(local.getFirst()).endsWith(" " + reader.raw(0));
        }
    }

    @Test
    void aQueryTimesOutWhileTheStoreHangs() {
        restartWithCache(storedBytes);
        var resume = new CompletableFuture<Boolean>();
        store.beforeGet = _ -> resume.join();
        try {
            assertThatThrownBy(() -> run(LogQuery.of(SCAN), Duration.ofMillis(200)))
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(QueryException.Code.QUERY_TIMEOUT));
        } finally {
            resume.complete(true);
        }
        assertThat(run(LogQuery.of(SCAN))).isEqualTo(localScan);
    }

    @Test
    void aSegmentThatIsLargerThanTheCacheIsReadByChunk() {
        restartWithCache(1000);
        List<String> local = uploadTwoChunks("large");

        assertThat(node.events("large")).isEqualTo(local);
        assertThat(node.resources.cacheStats().bypasses()).isEqualTo(2);
        assertThat(run(LogQuery.of(SCAN))).isEqualTo(localScan);
        assertThat(cachedBytes()).isLessThanOrEqualTo(1000);
    }

    @Test
    void segmentsOutsideTheTimeRangeAreNotReadAndCachedOnesOnlyOnce() {
        restartWithCache(storedBytes);
        var oneBlock = new LogQuery(ROWS, LINE_LENGTH_MIN, LINE_LENGTH_MIN + 1, false);

        assertThat(run(oneBlock)).hasSize(BLOCK_EVENTS);
        assertThat(run(oneBlock)).hasSize(BLOCK_EVENTS);

        assertThat(store.gets).as("the index, and then the segment").hasSize(2);
    }

    @Test
    void readersShareRequestsThatDoNotBlockOtherQueries() {
        restartWithCache(2 * storedBytes);
        var resume = new CompletableFuture<Boolean>();
        store.beforeGet = _ -> resume.join();
        var scans = Stream.of(SCAN, SCAN, SCAN).map(this::start).toList();
        try {
            TestStreams.waitUntil(() ->
                    node.resources.cacheStats().hits() + node.resources.cacheStats().misses()
                            == 3 * BLOCKS);
            assertThat(run(LogQuery.of("from local"))).hasSize(1);
        } finally {
            resume.complete(true);
        }

        scans.forEach(scan -> assertThat(scan.join()).isEqualTo(localScan));
        assertThat(store.gets).doesNotHaveDuplicates().hasSize(2 * BLOCKS);
    }

    @ParameterizedTest(name = "cache of {0} bytes")
    @ValueSource(longs = {0, 1 << 30})
    void aMissingOrCorruptObjectFailsTheQueryButNotTheReplica(long cacheBytes) throws IOException {
        restartWithCache(cacheBytes);
        String key = store.list("").getFirst().key();
        Path object = Path.of(store.locate(key));
        byte[] intact = Files.readAllBytes(object);
        byte[] flipped = intact.clone();
        flipped[flipped.length / 2] ^= 1;

        Files.delete(object);
        assertFailsNaming(object);
        for (byte[] corrupt : List.of(Arrays.copyOf(intact, intact.length - 1), flipped)) {
            Files.write(object, corrupt);
            assertFailsNaming(object);
        }
        Files.write(object, intact);

        assertThat(run(LogQuery.of(ROWS))).isEqualTo(localRows);
    }

    private void assertFailsNaming(Path file) {
        assertThatThrownBy(() -> run(LogQuery.of(ROWS)))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining(file.toString());
        assertThat(node.replica().corruptCollections()).isEmpty();
    }

    @Test
    void aCorruptCachedFileIsDownloadedAgain() throws IOException {
        restartWithCache(storedBytes);
        run(LogQuery.of(SCAN));
        Path file = cachedFiles().getFirst();
        Files.write(file, new byte[100]);

        assertThat(run(LogQuery.of(ROWS))).isEqualTo(localRows);
        assertThat(file).doesNotExist();
    }

    @Test
    void anUnwritableCacheIsBypassed() throws IOException {
        Files.writeString(temporary.resolve("cache"), "not a directory");
        restartWithCache(storedBytes);

        assertThat(run(LogQuery.of(SCAN))).isEqualTo(localScan);
        assertThat(node.resources.cacheStats().bytes()).isZero();
    }

    @Test
    void aStartDeletesTheFilesOfAKilledProcess() throws IOException {
        Files.writeString(
                Files.createDirectories(temporary.resolve("cache")).resolve("7.cached"), "left");

        restartWithCache(storedBytes);

        assertThat(cachedFiles()).isEmpty();
    }
}
