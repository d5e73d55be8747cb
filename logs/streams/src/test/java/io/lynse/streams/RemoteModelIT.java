package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.logql.LogQl;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Compares queries with a model, over remote blocks of every format in a store that misbehaves. */
class RemoteModelIT {
    private static final long SECOND = 1_000_000_000;
    private static final int PODS = 40;
    private static final int HOUR = 3_600;
    private static final int END = 48 * HOUR;

    private record Event(long second, int pod, String trace) {
        String app() {
            return "app" + pod / 10;
        }

        String line() {
            return (second % 7 == 0 ? "failed" : "served") + " request " + trace;
        }

        LogEvent toStored() {
            return new LogEvent()
                    .reset(line())
                    .setTime(second * SECOND)
                    .set("app", FieldType.STRING, app())
                    .set("pod", FieldType.STRING, "pod" + pod)
                    .set("_labels", FieldType.STRING, "app,pod");
        }
    }

    private final List<Event> events = new ArrayList<>();
    private final Set<ObservedStore.ObservedGet> requested = ConcurrentHashMap.newKeySet();
    private final AtomicInteger corruptResponses = new AtomicInteger();
    private RemoteStream stream;
    private int blocks;

    @BeforeEach
    void open(@TempDir Path directory) {
        stream = new RemoteStream(directory);
    }

    @AfterEach
    void close() {
        stream.close();
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("io.lynse.streams.CountsAndLookupsIT#seeds")
    void answersEqualTheModel(long seed) {
        var random = new Random(seed);
        uploadBlock(random, 3_000, PODS);
        stream.node.dataset().enableLogLayout();
        uploadBlock(random, 14_000, PODS);
        stream.node.dataset().enableBlockSummaries();
        for (int count : List.of(14_000, 300, 3_000)) uploadBlock(random, count, PODS);
        compareInFailingStore(random, RemoteStream.CACHE_BYTES);

        String deleted = "request " + random.nextInt(10);
        stream.node.submit(EventDeletionIT.find(stream.node, deleted));
        events.removeIf(event -> event.line().contains(deleted));
        compareInFailingStore(random, stream.storedBytes() / 4);

        stream.upload();
        compareInFailingStore(random, 0);
        assertThat(corruptResponses).hasPositiveValue();
    }

    @ParameterizedTest(name = "with summaries: {0}")
    @ValueSource(booleans = {false, true})
    void theNewestLinesOfAnEndedPodNeedNoChunkOfALaterBlock(boolean hasSummaries) {
        var random = new Random(1);
        stream.node.dataset().enableLogLayout();
        if (hasSummaries) stream.node.dataset().enableBlockSummaries();
        uploadBlock(random, 9_000, 4);
        for (int block = 0; block < 5; block++) uploadBlock(random, 9_000, 3);
        stream.restart(RemoteStream.CACHE_BYTES);

        compareLines("{pod=`pod3`}", event -> event.pod == 3, 0, END, 10, false);

        assertThat(stream.stats().downloadedBytes()).isLessThan(stream.storedBytes() / 5);
    }

    /** Each block covers three hours, of which two overlap its successor. */
    private void uploadBlock(Random random, int count, int pods) {
        var writer = new EventBatchWriter();
        for (int i = 0; i < count; i++) {
            events.add(
                    new Event(
                            1L + (long) blocks * HOUR + random.nextInt(3 * HOUR),
                            random.nextInt(pods),
                            HexFormat.of().toHexDigits(random.nextLong())));
            writer.add(events.getLast().toStored());
        }
        stream.node.submit(
                TestStreams.entry(++blocks, 1)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream("main")
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
        stream.upload();
    }

    private void compareInFailingStore(Random random, long cacheBytes) {
        stream.restart(cacheBytes);
        cancelAStalledQuery();
        var faults = new Random(random.nextLong());
        // Two corrupt responses for the same bytes would rightly report the object as lost.
        Set<String> corrupted = ConcurrentHashMap.newKeySet();
        requested.clear();
        stream.store.onRange =
                (get, bytes) -> {
                    if (requested.add(get) && faults.nextInt(4) == 0)
                        throw new ObjectStoreException(
                                StoreFailure.UNAVAILABLE, "503 SlowDown", null);
                    if (faults.nextInt(3) == 0 && corrupted.add(get.key())) {
                        bytes[faults.nextInt(bytes.length)] ^= 1;
                        corruptResponses.incrementAndGet();
                    }
                    return bytes;
                };
        Event sample = events.get(random.nextInt(events.size()));
        compareLines("{app=~`.+`} |= `" + sample.trace + "`", sample::equals, 0, END, 10, false);
        compare(random, "{pod=`pod" + sample.pod + "`}", event -> event.pod == sample.pod);
        compare(
                random,
                "{app=`" + sample.app() + "`} |= `failed`",
                event -> event.app().equals(sample.app()) && event.second % 7 == 0);
        compare(random, "{app=~`.+`}", _ -> true);
        stream.store.onRange = (_, bytes) -> bytes;
        assertThat(stream.stats().bytes()).isLessThanOrEqualTo(cacheBytes);
        assertThat(stream.queryMemoryBytes()).isZero();
    }

    /** The stalled requests end during the next queries. */
    private void cancelAStalledQuery() {
        var control = new QueryControl();
        var resume = new CompletableFuture<Boolean>();
        stream.store.beforeGet =
                _ -> {
                    control.cancel(new LynseError.Unavailable("cancelled", Duration.ZERO));
                    resume.join();
                };
        try {
            assertThatThrownBy(() ->
                            stream.queries()
                                    .run(
                                            LogQuery.of("from main | stats max(_raw)"),
                                            0,
                                            1,
                                            _ -> {},
                                            deadline().controlledBy(control)))
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(QueryException.Code.QUERY_TIMEOUT));
        } finally {
            resume.complete(true);
        }
    }

    private void compare(Random random, String query, Predicate<Event> test) {
        long from = random.nextInt(3 * HOUR);
        long to = from + HOUR + random.nextInt(6 * HOUR);
        compareLines(
                query, test, from, to, random.nextBoolean() ? 20 : 3_000, random.nextBoolean());
        compareCount(query, test, from, to);
        compareCount(query, test, 0, END);
    }

    private void compareCount(String query, Predicate<Event> test, long after, long to) {
        String count = "sum(count_over_time(" + query + "[" + (to - after) + "s]))";
        assertThat(
                        new LogQl(stream.queries())
                                .instant(count, to * SECOND, deadline()).series().stream()
                                        .mapToLong(series -> (long) series.value(0))
                                        .sum())
                .as(count)
                .isEqualTo(lines(test, after + 1, to + 1).size());
    }

    private void compareLines(
            String query, Predicate<Event> test, long from, long to, int limit, boolean forward) {
        var actual = new ArrayList<String>();
        new LogQl(stream.queries())
                .entries(
                        query,
                        from * SECOND,
                        to * SECOND,
                        limit,
                        forward ? LogQl.Direction.FORWARD : LogQl.Direction.BACKWARD,
                        entry -> actual.add(entry.line()),
                        deadline());
        List<String> all = lines(test, from, to);
        assertThat(actual)
                .as(query)
                .isEqualTo((forward ? all : all.reversed()).stream().limit(limit).toList());
    }

    private List<String> lines(Predicate<Event> test, long from, long to) {
        return events.stream()
                .filter(test.and(event -> event.second >= from && event.second < to))
                .sorted(Comparator.comparingLong(Event::second))
                .map(Event::line)
                .toList();
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofMinutes(5));
    }
}
