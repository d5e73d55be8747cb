package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Query;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.directory.DirectoryLayout;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Several engines in one process, on one set of thread pools and memory budgets. */
class SharedResourcesIT {

    private static final int DIMENSION = 64;
    private static final long MIB = 1 << 20;

    /** Only the memtable budget causes a flush. */
    private static final FlushThresholds NO_OWN_FLUSH =
            new FlushThresholds(Integer.MAX_VALUE, 1 << 30, Long.MAX_VALUE, Duration.ofDays(1));

    @TempDir Path directory;

    private final List<TestEngine> engines = new ArrayList<>();
    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private EngineResources resources;

    @BeforeEach
    void createResources() {
        resources = new EngineResources(settings(directory));
    }

    @AfterEach
    void closeAll() {
        engines.forEach(TestEngine::close);
        resources.close();
    }

    @Test
    void aWriteToOneEngineFlushesTheMemtableOfAnotherWhenTheBudgetIsFull() throws IOException {
        TestEngine idle = open();
        TestEngine busy = open();
        CollectionId large = fill(idle, 2_000);
        assertThat(resources.flushes.memtableBytes()).isPositive();
        assertThat(hasSegments(idle)).isFalse();

        CollectionId other = fill(busy, 2_000); // the budget fits one such batch, but not two

        assertThat(hasSegments(idle)).isTrue();
        assertThat(hasSegments(busy)).isFalse();
        assertSearchable(idle, large, 2_000);
        assertSearchable(busy, other, 2_000);
    }

    @Test
    void closingAnEngineReturnsItsMemtableShare() {
        fill(open(), 100);
        long ofFirst = resources.flushes.memtableBytes();
        TestEngine second = open();
        fill(second, 100);
        assertThat(resources.flushes.memtableBytes()).isGreaterThan(ofFirst);

        second.close();

        assertThat(resources.flushes.memtableBytes()).isEqualTo(ofFirst);
    }

    @Test
    void closingAnEngineReturnsItsQuantizedVectorShare() {
        TestEngine engine = open();
        CollectionId id = fill(engine, 500);
        engine.engine().flush();
        assertSearchable(engine, id, 500); // requests the quantized vectors
        await().until(() -> resources.quantizedVectors.pending() == 0);
        assertThat(resources.quantizedVectors.bytes()).isPositive();

        engine.close();

        await().until(() -> resources.quantizedVectors.bytes() == 0);
    }

    @Test
    void closingAnEngineLeavesTheOthersWorking() {
        TestEngine closed = open();
        TestEngine running = open();
        CollectionId kept = useEveryPool(closed);

        closed.close();

        useEveryPool(running);
        closed.reopen();
        assertSearchable(closed, kept, 200);
    }

    @Test
    void anEngineAddsOnlyItsLogThreadAndItsApplyThread() {
        int count = 8;
        for (int i = 0; i < count; i++) useEveryPool(open());

        await().untilAsserted(() -> { // temporary threads exit when they are idle
            Map<String, Long> threads = newThreadsByPool();
            assertThat(threads.remove("lynse-log")).isEqualTo(count);
            assertThat(threads.remove("lynse-apply")).isEqualTo(count);
            assertThat(threads)
                    .containsKeys("lynse-flush", "lynse-compute", "lynse-scrub", "lynse-checksum")
                    .allSatisfy((pool, size) -> assertThat(size).as(pool).isLessThanOrEqualTo(2));
        });
    }

    /** Searches, flushes, builds a graph, and computes a checksum, a checkpoint and a scrub. */
    private CollectionId useEveryPool(TestEngine writer) {
        Engine engine = writer.engine();
        CollectionId id = fill(writer, 200);
        engine.requestFlush(id);
        await().until(() -> resources.flushes.memtableBytes() == 0);
        assertSearchable(writer, id, 200);
        // A short search runs on the calling thread, but a scan of all fields uses the search pool.
        assertThat(engine.stats(id, true).rows()).isEqualTo(200);

        writer.setIndex(id, "HNSW-L2", false);
        assertThat(engine.indexes().built(id)).succeedsWithin(Duration.ofMinutes(2));

        var checksum = new CompletableFuture<StateChecksum>();
        engine.log().setChecksumListener((_, sum) -> checksum.complete(sum));
        engine.log().appendChecksumEntry(engine.lastLsn().next(), TestEngine.EPOCH);
        assertThat(checksum).succeedsWithin(Duration.ofMinutes(2));

        writer.drop(writer.create("dropped")); // a drop makes the checkpoint pool write the catalog
        await().until(() -> Files.exists(engine.directory().resolve(DirectoryLayout.CATALOG)));
        assertThat(engine.storage().requestScrub()).succeedsWithin(Duration.ofMinutes(2));
        return id;
    }

    private TestEngine open() {
        var engine =
                new TestEngine(settings(directory.resolve("engine-" + engines.size())), resources);
        engines.add(engine);
        return engine;
    }

    private static EngineSettings settings(Path directory) {
        return EngineSettings.builder(directory)
                .flushThresholds(NO_OWN_FLUSH)
                .memtableBytesMax(MIB)
                .searchThreads(2)
                .searchQueueMax(64)
                .quantization(new QuantizationSettings(1, 16 * MIB, Duration.ZERO))
                .checkpointInterval(Duration.ofDays(1))
                .build();
    }

    /**
     * Creates a collection in which row {@code i} is a vector whose first component is {@code i}.
     */
    private static CollectionId fill(TestEngine engine, int rows) {
        CollectionId id = engine.create("c", DIMENSION, ElementType.FLOAT32);
        engine.add(
                id,
                Ids.range(0, rows),
                IntStream.range(0, rows)
                        .mapToObj(SharedResourcesIT::vector)
                        .toArray(float[][]::new));
        return id;
    }

    private static float[] vector(int first) {
        var vector = new float[DIMENSION];
        vector[0] = first;
        return vector;
    }

    private static void assertSearchable(TestEngine engine, CollectionId id, int rows) {
        assertThat(
                        engine.engine()
                                .search(id, new Query(vector(1), new Query.Options(10, false, 0)))
                                .size())
                .isEqualTo(10);
        assertThat(engine.engine().stats(id, false).rows()).isEqualTo(rows);
    }

    private static boolean hasSegments(TestEngine engine) throws IOException {
        try (Stream<Path> files = Files.walk(engine.engine().directory())) {
            return files.anyMatch(file -> file.toString().endsWith(".si"));
        }
    }

    private Map<String, Long> newThreadsByPool() {
        var pools = new TreeMap<String, Long>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (threadsBefore.contains(thread) || !thread.getName().startsWith("lynse-")) continue;
            pools.merge(thread.getName().replaceFirst("-\\d+$", ""), 1L, Long::sum);
        }
        return pools;
    }
}
