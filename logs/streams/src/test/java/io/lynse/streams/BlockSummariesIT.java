package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.request.Deadline;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.logql.LogQl;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.remote.RemoteObject;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.wire.v1.RecordRemoteBlock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Follows block summaries through uploads, restarts, losses, deletions and expiry. */
class BlockSummariesIT {
    private static final int BLOCKS = 3;
    private static final int EVENTS = 9000;
    private static final int WANTED = 2 * EVENTS - 1;

    @TempDir Path directory;
    private RemoteStream stream;

    @BeforeEach
    void open() {
        stream = new RemoteStream(directory);
    }

    @AfterEach
    void close() {
        stream.close();
    }

    private static String id(int event) {
        return UUID.nameUUIDFromBytes(Integer.toString(event).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private void append(int block) {
        stream.appendBlock(
                block + 1,
                IntStream.range(block * EVENTS, (block + 1) * EVENTS)
                        .mapToObj(n -> "n=" + n + " user=" + id(n).hashCode() + " request=" + id(n))
                        .toList());
    }

    private void load() throws IOException {
        stream.node.dataset().enableBlockSummaries();
        for (int block = 0; block < BLOCKS; block++) append(block);
        stream.upload();
        restartCold();
    }

    private void restartCold() throws IOException {
        stream.node.stop();
        for (ObjectStore.ObjectInfo object : stream.store.list(""))
            for (Path file : cached(object.key())) Files.delete(file);
        stream.restart(RemoteStream.CACHE_BYTES);
    }

    private List<Path> cached(String key) throws IOException {
        return stream.node.files(RemoteObject.cacheFileName(key));
    }

    private List<String> summaries() {
        return stream.store.list("").stream()
                .map(ObjectStore.ObjectInfo::key)
                .filter(key -> key.endsWith(".sum"))
                .toList();
    }

    private List<String> requested() {
        return stream.store.gets.stream().map(ObservedStore.ObservedGet::key).toList();
    }

    private void assertFound(int event) {
        assertThat(stream.run("search \"" + id(event) + "\" | table n"))
                .containsExactly(Map.of("n", Integer.toString(event)));
    }

    @Test
    void anIdCostsOneSmallReadOfEachOtherBlock() throws IOException {
        load();
        for (String query :
                List.of(
                        "search \"%s\"",
                        "search request=\"%s\"", "where request=\"%s\" | stats count by n")) {
            assertThat(stream.run(query.formatted(id(-1)))).isEmpty();
            assertThat(requested()).containsExactlyInAnyOrderElementsOf(summaries());
            assertThat(stream.stats().downloadedBytes()).isLessThan(BLOCKS * 8192L);

            assertThat(stream.run(query.formatted(id(WANTED)))).hasSize(1);
            assertThat(Set.copyOf(requested()))
                    .as("the summaries and one segment")
                    .hasSize(BLOCKS + 1);
            restartCold();
        }
    }

    @Test
    void theTotalOfAPartialQueryExcludesALostSegmentThatItsSummaryLists() throws IOException {
        load();
        try (StreamView view = stream.node.dataset().view()) {
            for (List<EventBlock> blocks : view.blocksByStream().values())
                stream.store.delete(blocks.get(1).remote().getFirst().object().key());
        }

        QueryOutcome outcome =
                firstPage(new LogQuery("from main", Long.MIN_VALUE, Long.MAX_VALUE, true));

        assertThat(outcome.total()).isEqualTo((BLOCKS - 1L) * EVENTS);
        assertThat(outcome.skippedBlocks()).hasSize(1);
    }

    @Test
    void scannedExcludesThePrunedAndCachedEventsOutsideTheRange() throws IOException {
        load();
        long second = 1_000_000_000;
        for (String search :
                List.of('"' + id(-1) + '"', "user=absent", "user=absent | stats count")) {
            for (long events : List.of(100, 200)) {
                var query =
                        new LogQuery("from main | search " + search, 0, events * second - 1, false);
                assertThat(firstPage(query).scanned()).as(search).isBetween(events, events + 2);
            }
        }
        for (long start : List.of(100, 8000)) {
            long scanned =
                    new LogQl(stream.queries())
                            .range(
                                    "sum(count_over_time({index=`main`} [100s]))",
                                    start * second,
                                    8000 * second,
                                    100 * second,
                                    Deadline.after(Duration.ofMinutes(5)))
                            .scanned();
            assertThat(scanned).isBetween(8100 - start, 8101 - start);
        }
    }

    private QueryOutcome firstPage(LogQuery query) {
        return stream.queries().run(query, 0, 10, _ -> {}, Deadline.after(Duration.ofMinutes(5)));
    }

    @Test
    void logQlFiltersUseTheIndex() throws IOException {
        load();
        for (String filter : List.of("|= `%s`", "|~ `(?i)%s`", "| request=`%s`")) {
            assertThat(logQl(filter.formatted(id(-1)))).isEmpty();
            assertThat(requested()).as(filter).containsExactlyInAnyOrderElementsOf(summaries());
            assertThat(logQl(filter.formatted(id(WANTED)))).hasSize(1);
            restartCold();
        }
        assertThat(logQl("| request=`%s` or request=`%s`".formatted(id(0), id(WANTED)))).hasSize(2);
        assertThat(logQl("| request!=`%s`".formatted(id(-1)))).hasSize(10);
    }

    private List<String> logQl(String filter) {
        var lines = new ArrayList<String>();
        new LogQl(stream.queries())
                .entries(
                        "{index=`main`} " + filter,
                        0,
                        1_000_000_000L * BLOCKS * EVENTS,
                        10,
                        LogQl.Direction.BACKWARD,
                        entry -> lines.add(entry.line()),
                        Deadline.after(Duration.ofMinutes(5)));
        return lines;
    }

    @Test
    void summariesStartWithTheFinalization() {
        append(0);
        stream.upload();
        assertThat(summaries()).isEmpty();

        stream.node.dataset().enableBlockSummaries();
        append(1);
        stream.upload();

        assertThat(summaries()).hasSize(1);
        assertFound(0);
        assertFound(WANTED);
    }

    @Test
    void aMissingTruncatedOrCorruptSummaryLosesNothing() throws IOException {
        load();
        List<String> keys = summaries();
        stream.store.delete(keys.get(0));
        stream.store.put(keys.get(1), new byte[10]);
        stream.store.put(
                keys.get(2), new byte[(int) stream.store.list(keys.get(2)).getFirst().bytes()]);

        for (int block = 0; block < BLOCKS; block++) assertFound(block * EVENTS);
        assertThat(stream.stats().failures()).isGreaterThanOrEqualTo(BLOCKS);
        assertThat(stream.run("where n >= 0 | stats count"))
                .containsExactly(Map.of("count", (long) BLOCKS * EVENTS));
    }

    @Test
    void aRewriteReplacesTheSummaryAndExpiryRemovesItsCachedRanges() throws IOException {
        load();
        List<String> before = summaries();
        stream.node.submit(EventDeletionIT.find(stream.node, id(EVENTS)));
        for (String key : before) assertThat(cached(key)).hasSize(1);
        assertThat(stream.run("search \"" + id(EVENTS) + '"')).isEmpty();
        assertFound(WANTED);

        stream.upload();
        var kept = new ArrayList<Path>();
        for (String key : before) kept.addAll(cached(key));
        assertThat(kept).hasSize(BLOCKS - 1);
        stream.restart(RemoteStream.CACHE_BYTES);

        assertThat(kept).allMatch(Files::exists);
        assertThat(stream.run("search \"" + id(EVENTS) + '"')).isEmpty();
        assertThat(requested())
                .as("no index has the deleted id")
                .hasSize(BLOCKS)
                .isSubsetOf(summaries());
        assertFound(WANTED);
        stream.node.expire(BLOCKS + 1);
        for (String key : summaries()) assertThat(cached(key)).isEmpty();
    }

    @Test
    void chunksAreNumberedAcrossSegmentsUntilARestoreLosesOne() throws IOException {
        stream.node.close();
        stream.node =
                new TestStreams(
                        directory.resolve("node"),
                        TestStreams.SMALL,
                        new SegmentCache(
                                stream.store,
                                directory.resolve("cache"),
                                RemoteStream.CACHE_BYTES));
        stream.node.dataset().enableBlockSummaries();
        for (int segment = 0; segment < 3; segment++) {
            stream.node.append(
                    1,
                    segment < 2 ? Long.MAX_VALUE : 1,
                    "main",
                    IntStream.range(segment * EVENTS, (segment + 1) * EVENTS)
                            .mapToObj(n -> "served " + id(n))
                            .toArray(String[]::new));
            stream.node.replica().leaseCheckpoint(stream.node.replica().nodeId()).close();
        }
        TestStreams.waitUntil(() -> stream.node.dataset().readyUploads().size() == 1);
        RecordRemoteBlock block = stream.node.upload(stream.store).getFirst();
        stream.node.submit(block);
        restartCold();

        assertThat(block.getSegmentsCount()).isEqualTo(3);
        assertThat(logQl("|= `" + id(WANTED) + "`")).hasSize(1);
        assertThat(requested()).containsOnly(summaries().getFirst(), block.getSegments(1).getKey());

        stream.node.stop();
        new StreamSalvage(
                        Set.of(),
                        Set.of(block.getSegments(0).getKey()),
                        Set.of(block.getFirstSequence()))
                .run(directory.resolve("node"));
        assertThat(logQl("|= `" + id(WANTED) + "`")).hasSize(1);
    }

    @Test
    void aRetryReusesTheSummaryOfItsOwnBlockOnly() throws IOException {
        stream.node.dataset().enableBlockSummaries();
        stream.appendBlock(1, List.of("n=0 request=" + id(0)));
        stream.appendBlock(2, List.of("n=1 request=" + id(1)));
        TestStreams.waitUntil(() -> stream.node.dataset().readyUploads().size() == 2);
        var progress = new BlockUpload.Progress();

        for (BlockUpload upload : stream.node.dataset().readyUploads()) {
            RecordRemoteBlock first = upload.run(stream.store, Long::toHexString, progress);
            assertThat(upload.run(stream.store, Long::toHexString, progress)).isEqualTo(first);
            stream.node.submit(Objects.requireNonNull(first));
        }

        assertThat(summaries()).hasSize(2);
        assertFound(0);
        assertFound(1);
    }

    @Test
    void aSummaryIsNotBuiltAgainUntilTheStoreAcceptsWrites() throws IOException {
        stream.node.dataset().enableBlockSummaries();
        stream.appendBlock(1, List.of("n=0 request=" + id(0)));
        TestStreams.waitUntil(() -> stream.node.dataset().readyUploads().size() == 1);
        BlockUpload upload = stream.node.dataset().readyUploads().getFirst();
        var progress = new BlockUpload.Progress();
        var built = new ArrayList<String>();
        var outage = new ObjectStoreException(StoreFailure.UNAVAILABLE, "outage", null);
        stream.store.beforePut =
                key -> {
                    if (key.endsWith(".sum")) built.add(key);
                    if (!built.isEmpty()) throw outage;
                };

        for (int attempt = 0; attempt < 3; attempt++)
            assertThatThrownBy(() -> upload.run(stream.store, Long::toHexString, progress))
                    .isSameAs(outage);
        assertThat(built).hasSize(1);

        stream.store.beforePut = _ -> {};
        stream.node.submit(
                Objects.requireNonNull(upload.run(stream.store, Long::toHexString, progress)));
        assertThat(summaries()).isEqualTo(built);
        assertFound(0);
    }

    @Test
    void aBlockIsUploadedAlthoughItsSummaryCannotBeWritten() throws IOException {
        stream.node.dataset().enableBlockSummaries();
        stream.appendBlock(1, List.of("n=0 request=" + id(0)));
        TestStreams.waitUntil(() -> stream.node.dataset().readyUploads().size() == 1);
        Path segment = stream.node.files(".seg").getFirst();
        LongFunction<String> occupyFileName =
                id -> {
                    var _ =
                            segment.resolveSibling(StreamManifest.ListedSegment.fileName(id))
                                    .toFile()
                                    .mkdir();
                    return Long.toHexString(id);
                };

        BlockUpload upload = stream.node.dataset().readyUploads().getFirst();
        var progress = new BlockUpload.Progress();
        RecordRemoteBlock entry = upload.run(stream.store, occupyFileName, progress);
        assertThat(upload.run(stream.store, Long::toHexString, progress))
                .as("a retry does not repeat the failed build")
                .isEqualTo(entry);
        stream.node.submit(Objects.requireNonNull(entry));

        assertThat(stream.node.dataset().hasRemoteBlocks()).isTrue();
        assertThat(summaries()).isEmpty();
        assertFound(0);
    }
}
