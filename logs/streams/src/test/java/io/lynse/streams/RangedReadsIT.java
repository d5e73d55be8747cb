package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.wire.v1.DropStream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Counts the requests and the bytes of queries over remote blocks. Each block is one segment. */
class RangedReadsIT {
    private static final int BLOCKS = 8;
    private static final int BLOCK_CHUNKS = 8;
    private static final int CHUNK_EVENTS = 8192;
    private static final int CHUNKS = BLOCKS * BLOCK_CHUNKS;
    private static final int EVENTS = CHUNKS * CHUNK_EVENTS;

    /** No filter of another chunk has a false positive for the sample of this chunk. */
    private static final int CHUNK = 21;

    private static final String COUNT = "stats count by status";
    private static final String FULL_SCAN = "stats min(id), max(note), max(status)";
    private static final String ABSENT = "f".repeat(38);

    @TempDir static Path prepared;

    /** The line of the second event of each chunk. */
    private static final List<String> SAMPLES = new ArrayList<>();

    private static List<Map<String, Object>> localCount = List.of();
    private static List<Map<String, Object>> localScan = List.of();

    @TempDir Path directory;
    private RemoteStream stream;
    private long storedBytes;

    /** Some events lack the id, and notes have a '#', so a lookup must rule out escapes too. */
    @BeforeAll
    static void uploadBlocks() {
        var random = new Random(1);
        var id = new byte[ABSENT.length() / 2];
        try (var stream = new RemoteStream(prepared)) {
            for (int block = 0; block < BLOCKS; block++) {
                var lines = new ArrayList<String>();
                for (int n = 0; n < BLOCK_CHUNKS * CHUNK_EVENTS; n++) {
                    random.nextBytes(id);
                    lines.add(
                            (n % 100 == 0 ? "" : "id=" + HexFormat.of().formatHex(id))
                                    + (" status=s" + random.nextInt(4))
                                    + (" note=#" + random.nextInt(2000)));
                    if (n % CHUNK_EVENTS == 1) SAMPLES.add(lines.getLast());
                }
                stream.appendBlock(block + 1, lines);
            }
            TestStreams.waitUntil(() -> stream.node.dataset().readyUploads().size() == BLOCKS);
            localCount = stream.run(COUNT);
            localScan = stream.run(FULL_SCAN);
            stream.upload();
            assertThat(stream.store.gets).as("requests to keep the indexes").isEmpty();
        }
    }

    @AfterAll
    static void clearSamples() {
        SAMPLES.clear();
    }

    @BeforeEach
    void start() throws IOException {
        try (Stream<Path> files = Files.walk(prepared)) {
            for (Path file : files.skip(1).toList())
                Files.copy(file, directory.resolve(prepared.relativize(file)));
        }
        stream = new RemoteStream(directory);
        storedBytes = stream.storedBytes();
    }

    @AfterEach
    void stop() {
        stream.close();
    }

    private static String lookup(int chunk) {
        return "search " + SAMPLES.get(chunk).split(" ", -1)[0];
    }

    private void assertFinds(int chunk) {
        assertThat(stream.run(lookup(chunk)))
                .extracting(row -> row.get("_raw"))
                .containsExactly(SAMPLES.get(chunk));
    }

    private List<Path> indexes() throws IOException {
        return stream.node.files(".ranges");
    }

    private void assertSendsNoRequest(Runnable query) {
        stream.store.gets.clear();
        query.run();
        assertThat(stream.store.gets).isEmpty();
    }

    @Test
    void aLookupAfterARestartReadsOneChunkAndARepeatedOneReadsNothing() {
        assertFinds(CHUNK);

        assertThat(stream.stats().downloadedBytes()).isBetween(1L, storedBytes / 50);
        assertThat(stream.store.gets).hasSize((int) stream.stats().requests()).hasSizeLessThan(4);
        assertThat(stream.stats().indexBytes()).isBetween(1L, storedBytes / 6);
        assertSendsNoRequest(() -> assertFinds(CHUNK));
    }

    @Test
    void aBareWordIsRuledOutByTheIndexToo() {
        assertThat(stream.run("search " + lookup(CHUNK).substring("search id=".length())))
                .hasSize(1);

        assertThat(stream.stats().downloadedBytes()).isBetween(1L, storedBytes / 50);
    }

    @Test
    void aBareWordFetchesMissingFilters() throws IOException {
        Path missing = indexes().getFirst();
        stream.node.stop();
        Files.delete(missing);
        stream.restart(RemoteStream.CACHE_BYTES);

        assertThat(stream.run("search " + ABSENT)).isEmpty();

        assertThat(stream.stats().filterFetches()).isEqualTo(1);
        assertThat(missing).exists();
    }

    @Test
    void aCountFetchesOneColumnOnce() {
        assertThat(stream.run(COUNT)).isEqualTo(localCount);

        assertThat(stream.store.gets).hasSize(CHUNKS);
        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes / 50);
        assertSendsNoRequest(
                () -> assertThat(stream.run("search status=s1 | stats count")).hasSize(1));
    }

    @Test
    void theRequestsOfAScanRunInParallel() {
        var resume = new CompletableFuture<Boolean>();
        // The first requests show that the column suffices.
        stream.store.beforeGet =
                _ -> {
                    if (stream.store.gets.size() > 2 * BLOCK_CHUNKS) resume.join();
                };
        var scan =
                CompletableFuture.supplyAsync(
                        () -> stream.run("search status=s1 | stats count"),
                        Thread::startVirtualThread);
        try {
            TestStreams.waitUntil(() -> stream.store.gets.size() >= 4 * BLOCK_CHUNKS);
        } finally {
            resume.complete(true);
        }
        assertThat(scan.join()).hasSize(1);
    }

    @Test
    void aFullScanCoalescesItsChunks() {
        assertThat(stream.run(FULL_SCAN)).isEqualTo(localScan);

        assertThat(stream.store.gets).doesNotHaveDuplicates().hasSizeLessThanOrEqualTo(BLOCKS + 12);
        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes * 11 / 10);
        assertSendsNoRequest(() -> assertThat(stream.run(FULL_SCAN)).isEqualTo(localScan));
    }

    @Test
    void aScanDoesNotEvictTheChunkOfARepeatedLookup() {
        stream.restart(storedBytes / 2);
        assertFinds(CHUNK);
        assertFinds(CHUNK);

        assertThat(stream.run(FULL_SCAN)).isEqualTo(localScan);

        assertThat(stream.stats().evictions()).isPositive();
        assertSendsNoRequest(() -> assertFinds(CHUNK));
    }

    @Test
    void theIndexesOfAllSegmentsAreRequestedTogether() {
        stream.node.resources.cache.evict(Long.MAX_VALUE);
        stream.store.beforeGet =
                _ -> TestStreams.waitUntil(() -> stream.store.gets.size() >= BLOCKS);

        assertThat(stream.run(FULL_SCAN)).isEqualTo(localScan);
    }

    @Test
    void theHeadOfAQueryReadsOnlyTheNewestChunks() {
        assertThat(stream.run("head 3")).hasSize(3);

        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes / 20);
    }

    @Test
    void missingAndCorruptIndexesAreFetchedAgain() throws IOException {
        List<Path> files = indexes();
        stream.node.stop();
        Files.delete(files.get(0));
        Files.write(files.get(1), new byte[0]);
        Files.write(files.get(2), Files.readAllBytes(files.get(3)));
        byte[] bytes = Files.readAllBytes(files.get(4));
        Arrays.fill(bytes, bytes.length / 2, bytes.length, (byte) 0);
        Files.write(files.get(4), bytes);
        stream.restart(RemoteStream.CACHE_BYTES);

        for (int chunk = 5; chunk < CHUNKS; chunk += BLOCK_CHUNKS) assertFinds(chunk);

        assertThat(stream.stats().filterFetches()).isEqualTo(4);
        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes / 4);
        assertThat(indexes()).isEqualTo(files);
        stream.restart(RemoteStream.CACHE_BYTES);
        assertFinds(CHUNK);
        assertThat(stream.stats().filterFetches()).isZero();
        assertThat(stream.store.gets).as("with the recorded escapes").hasSize(1);
    }

    @Test
    void aCountWithoutIndexesFetchesOnlyTheIndexesAndItsColumn() throws IOException {
        stream.node.resources.cache.evict(Long.MAX_VALUE);

        assertThat(stream.run("search status=s1 | stats count")).hasSize(1);

        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes / 5);
        assertThat(stream.store.gets)
                .as("the tails, and each chunk's directory, filters and column")
                .hasSizeLessThanOrEqualTo(2 * BLOCKS + 3 * CHUNKS);
        assertThat(indexes()).hasSize(BLOCKS);
    }

    @Test
    void aScanWithoutIndexesReadsEachByteOnce() throws IOException {
        stream.node.stop();
        for (Path file : indexes()) Files.delete(file);
        stream.restart(RemoteStream.CACHE_BYTES);

        assertThat(stream.run("search s1 | stats count")).hasSize(1);

        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes * 101 / 100);
        assertThat(stream.store.gets).hasSizeLessThanOrEqualTo(4 * BLOCKS);
        assertThat(stream.stats().filterFetches()).isZero();
        TestStreams.waitUntil(() -> indexes().size() == BLOCKS);
    }

    @Test
    void onlyTheNewestBlocksKeepTheirIndexesInASmallCache() throws IOException {
        long cacheBytes = stream.stats().indexBytes() * 11 / 10;
        stream.restart(cacheBytes);
        List<Path> kept = indexes();
        assertThat(kept).hasSize(BLOCKS / 2);

        long newerHalf = EVENTS / 2 * 1_000_000_000L;
        var query =
                new LogQuery("from main | search id=" + ABSENT, newerHalf, Long.MAX_VALUE, false);
        assertSendsNoRequest(() -> assertThat(stream.run(query, Duration.ofMinutes(5))).isEmpty());
        assertFinds(1);
        assertFinds(CHUNKS - 1);

        assertThat(indexes()).containsAll(kept);
        assertSendsNoRequest(() -> assertThat(stream.run(query, Duration.ofMinutes(5))).isEmpty());
        assertThat(stream.stats().downloadedBytes()).isLessThan(storedBytes / 4);
        assertThat(stream.stats().indexBytes()).isLessThanOrEqualTo(cacheBytes / 2);
        assertThat(stream.stats().bytes()).isLessThanOrEqualTo(cacheBytes);
        assertThat(stream.stats().evictions()).isPositive();
        assertThat(stream.queryMemoryBytes()).isZero();
    }

    @Test
    void aLowDiskEvictsTheDataBeforeTheIndexes() throws IOException {
        assertFinds(CHUNK);

        stream.node.resources.cache.evict(1);
        assertThat(stream.stats().bytes()).isEqualTo(stream.stats().indexBytes());
        assertThat(indexes()).hasSize(BLOCKS);
        stream.node.resources.cache.evict(storedBytes);

        assertThat(indexes()).isEmpty();
        assertThat(stream.stats().bytes()).isZero();
    }

    @Test
    void expiryADeletionAndADropDeleteTheLocalFiles() throws IOException {
        stream.run(COUNT);
        stream.node.expire(BLOCKS);
        List<Path> newest = indexes();
        assertThat(newest).hasSize(1);
        assertThat(directory.resolve("cache").toFile().list()).hasSize(1);

        stream.node.submit(EventDeletionIT.find(stream.node, SAMPLES.getLast()));
        assertThat(stream.run(lookup(CHUNKS - 1))).isEmpty();
        stream.upload();
        assertThat(indexes()).isEmpty();
        assertThat(stream.stats().bytes()).isZero();
        assertThat(stream.run(lookup(CHUNKS - 1))).isEmpty();
        assertFinds(CHUNKS - 2);
        assertThat(indexes()).hasSize(1).isNotEqualTo(newest);

        stream.node.submit(
                DropStream.newBuilder()
                        .setStream("main")
                        .setWriteId(TestStreams.newWriteId())
                        .build());

        assertThat(indexes()).isEmpty();
        TestStreams.waitUntil(() -> stream.stats().bytes() == 0);
        assertThat(directory.resolve("cache")).isEmptyDirectory();
    }

    @Test
    void aMissingShortOrWrongResponseFailsTheQuery() throws IOException {
        assertFinds(CHUNK);
        Path object = Path.of(stream.store.locate(stream.store.gets.element().key()));
        byte[] intact = Files.readAllBytes(object);
        stream.restart(RemoteStream.CACHE_BYTES);

        Files.delete(object);
        assertFailsNaming(object);
        Files.write(object, Arrays.copyOf(intact, intact.length / 3));
        assertFailsNaming(object);
        Files.write(object, Arrays.copyOfRange(intact, 1, intact.length + 1));
        assertFailsNaming(object);
        // A later query would share the failure of a request that is still running.
        TestStreams.waitUntil(() -> stream.node.resources.cache.bytes() == stream.stats().bytes());
        Files.write(object, intact);

        assertFinds(CHUNK);
        assertThat(stream.run(COUNT)).isEqualTo(localCount);
    }

    private void assertFailsNaming(Path object) {
        for (String query : List.of(lookup(CHUNK), COUNT)) {
            assertThatThrownBy(() -> stream.run(query))
                    .isInstanceOf(QueryException.class)
                    .hasMessageContaining(object.toString());
        }
    }

    @Test
    void aCorruptCachedRangeIsFetchedAgain() throws IOException {
        assertFinds(CHUNK);
        try (Stream<Path> files = Files.list(directory.resolve("cache"))) {
            for (Path file : files.toList()) Files.write(file, new byte[(int) Files.size(file)]);
        }

        assertFinds(CHUNK);
    }

    @Test
    void aQueryTimesOutWhileARangeHangs() {
        var resume = new CompletableFuture<Boolean>();
        stream.store.beforeGet = _ -> resume.join();
        var query = LogQuery.of("from main | " + COUNT);
        try {
            assertThatThrownBy(() -> stream.run(query, Duration.ofMillis(200)))
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(QueryException.Code.QUERY_TIMEOUT));
        } finally {
            resume.complete(true);
        }
        assertThat(stream.run(COUNT)).isEqualTo(localCount);
    }

    @Test
    void resultsAreExactIfEachRequestIsThrottledOnce() {
        Set<ObservedStore.ObservedGet> seen = ConcurrentHashMap.newKeySet();
        stream.store.beforeGet =
                get -> {
                    if (seen.add(get))
                        throw new ObjectStoreException(StoreFailure.UNAVAILABLE, "SlowDown", null);
                };

        assertFinds(CHUNK);
        assertThat(stream.run(COUNT)).isEqualTo(localCount);
        assertThat(stream.queryMemoryBytes()).isZero();
    }
}
