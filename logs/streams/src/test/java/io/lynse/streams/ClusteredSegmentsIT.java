package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.TailSession;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.streams.segment.ChunkEvents;
import io.lynse.wire.v1.SealBlocks;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;

/** Compares queries, tails and deletions with a model, over segments of both layouts. */
class ClusteredSegmentsIT {
    private static final long SECOND = 1_000_000_000;
    private static final int PODS_PER_APP = 10;

    /** An event that is not pushed has the same fields, but no list of labels. */
    private record Event(int number, long second, int pod, boolean isPushed) {
        int app() {
            return pod / PODS_PER_APP;
        }

        String line() {
            return "event " + number;
        }

        LogEvent toStored() {
            LogEvent event =
                    new LogEvent()
                            .reset(line())
                            .setTime(second * SECOND)
                            .set("digit", FieldType.LONG, Integer.toString(number % 10));
            if (isPushed && pod % 2 == 0) event.startLabelSet();
            event.set("app", FieldType.STRING, "app" + app())
                    .set("k8s.pod", FieldType.STRING, "pod" + pod + "x")
                    .set("host", FieldType.STRING, "node" + pod);
            return isPushed ? event.set("_labels", FieldType.STRING, "app,k8s.pod") : event;
        }
    }

    private final List<Event> events = new ArrayList<>();
    private RemoteStream stream;
    private int nextNumber;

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
    void answersEqualTheModelWhileTheStorageChanges(long seed) {
        var random = new Random(seed);
        try (TailSession tail = logQl().tail("{app=~`app[27]`}", 0, 0)) {
            tail.catchUp(_ -> {}, deadline());
            push(random, 6_000, 100, 0);
            flush();
            stream.node.dataset().enableLogLayout();
            // The merge copies the chunks of the large segment, and clusters the others again.
            for (int count : List.of(500, 34_000, 5_000, 3_000)) {
                push(random, count, 100, 20);
                flush();
            }
            push(random, 300, 100, 20);
            List<String> expected = lines(event -> event.app() == 2 || event.app() == 7);
            var received = new ArrayList<String>();
            TestStreams.waitUntil(() -> {
                tail.poll(row -> received.add(LogEntry.of(row).line()), Duration.ZERO);
                return received.size() >= expected.size();
            });
            assertThat(received.stream().sorted().toList())
                    .isEqualTo(expected.stream().sorted().toList());
        }
        compare(random);
        deleteApp(random.nextInt(5));
        compare(random);
        upload();
        compare(random);

        // The deleted events of a remote block stay hidden until the next upload rewrites it.
        deleteApp(5 + random.nextInt(5));
        int digit = random.nextInt(10);
        delete("app=app2 digit=" + digit, event -> event.app() == 2 && event.number % 10 == digit);
        compare(random);
        stream.upload();
        stream.restart(1);
        compare(random);
    }

    @Test
    void aDeletionOfSeveralPagesMissesNoEvent() {
        stream.node.dataset().enableLogLayout();
        push(new Random(1), 150_000, 400, 0);
        flush();

        delete("digit!=0", event -> event.number % 10 != 0);

        assertThat(count("{app=~`.+`}")).isEqualTo(15_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 200})
    void aSelectorReadsNoMoreAmongMorePods(int pods) {
        stream.node.dataset().enableLogLayout();
        push(new Random(1), 250 * pods, pods, 0);
        flush();
        upload();

        // Without a cache, each opened chunk is one request. Each of two threads can read the
        // table.
        stream.restart(1);
        assertThat(count("{service_name=~`app1|absent`}"))
                .isEqualTo(lines(event -> event.app() == 1).size());
        stream.store.gets.clear();
        assertThat(newest("{k8s_pod=`pod7x`}"))
                .isEqualTo(lines(event -> event.pod == 7).reversed());
        assertThat(stream.store.gets).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void theLocalIndexHasTheLabelTable() {
        stream.node.dataset().enableLogLayout();
        push(new Random(1), 50_000, 200, 0);
        upload();
        stream.restart(RemoteStream.CACHE_BYTES);

        assertThat(count("{app=~`absent.*`}")).isZero();
        assertThat(stream.store.gets).isEmpty();
    }

    @Test
    void aDeletedLabelLeavesTheTable() {
        stream.node.dataset().enableLogLayout();
        push(new Random(1), 40_000, 100, 0);
        flush();
        delete("host=node7", event -> event.pod == 7);
        upload();

        var pods = new HashSet<Object>();
        try (EventView view = stream.node.dataset().view()) {
            EventChunk table =
                    Objects.requireNonNull(
                                    view.chunks("main", 0, Long.MAX_VALUE, 0)
                                            .getFirst()
                                            .labelTable())
                            .sets();
            ChunkEvents.forEach(
                    Objects.requireNonNull(table),
                    (_, set) -> pods.add(Objects.requireNonNull(set.find("k8s.pod")).value()));
        }
        assertThat(pods).hasSize(99).doesNotContain("pod7x");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 50})
    void anHourOfABackfillIsInFewChunks(int hosts) {
        stream.node.dataset().enableLogLayout();
        var batch = new ArrayList<Event>();
        for (int host = 0; host < hosts; host++) {

            for (long second = 0; second < 30 * 86_400; second += 2_000)
                batch.add(new Event(nextNumber++, second, host, false));
        }
        append(batch);
        flush();

        try (EventView view = stream.node.dataset().view()) {
            assertThat(view.chunks("main", 360_000 * SECOND, 363_599 * SECOND, 0))
                    .hasSizeBetween(1, 2);
        }
    }

    /** Times repeat, and are slightly out of order. */
    private void push(Random random, int count, int pods, int unlabelledPerMille) {
        var batch = new ArrayList<Event>();
        while (batch.size() < count) {
            int pod = random.nextInt(pods);
            boolean isPushed = random.nextInt(1_000) >= unlabelledPerMille;
            long second = 1 + nextNumber / 100 + random.nextInt(5);
            if (unlabelledPerMille > 0 && random.nextInt(50) == 0) second += 7_200;
            for (int left = 1 + random.nextInt(9); left > 0 && batch.size() < count; left--)
                batch.add(new Event(nextNumber++, second, pod, isPushed));
        }
        append(batch);
    }

    /** Uses one entry, so that no background flush divides the events. */
    private void append(List<Event> batch) {
        var writer = new EventBatchWriter();

        batch.forEach(event -> writer.add(event.toStored()));
        events.addAll(batch);
        stream.node.submit(
                TestStreams.entry(1, Long.MAX_VALUE)
                        .setStreamsMax(10)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream("main")
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
    }

    private void flush() {
        stream.node.replica().leaseCheckpointFor("a flush").close();
    }

    private void upload() {
        stream.node.submit(SealBlocks.newBuilder().setOpenSinceMillis(1).build());
        stream.upload();
    }

    private void deleteApp(int app) {
        delete("app=app" + app, event -> event.app() == app);
    }

    private void delete(String search, Predicate<Event> test) {
        var target =
                new DeletionTarget() {
                    @Override
                    public void requireDeletionSupport(Deadline deadline) {}

                    @Override
                    public EntryWriter beforeSearch(QueryShard shard) {
                        return (entry, _) ->
                                ((ApplyResult.RowsChanged)
                                                stream.node.submit(
                                                        entry.message().toBuilder()
                                                                .setWriteId(
                                                                        TestStreams.newWriteId())
                                                                .build()))
                                        .count();
                    }
                };
        LogQuery query = LogQuery.of("index=main " + search + " | delete");
        assertThat(stream.queries().delete(query, target, deadline()).events())
                .isEqualTo(lines(test).size());
        events.removeIf(test);
    }

    private void compare(Random random) {
        int pod = random.nextInt(100);
        int app = random.nextInt(10);
        compare(random, "{k8s_pod=`pod" + pod + "x`}", event -> event.pod == pod);
        compare(random, "{service_name=`app" + app + "`}", event -> event.app() == app);
        compare(
                random,
                "{app!=`app" + app + "`, k8s_pod=~`pod[1-4].x`}",
                event -> event.app() != app && event.pod >= 10 && event.pod < 50);
        compare(random, "{index=`main`, absent=``}", _ -> true);
        // Any field is a label, but only of an event that was not pushed.
        compare(random, "{digit=`3`}", event -> !event.isPushed && event.number % 10 == 3);
    }

    private void compare(Random random, String selector, Predicate<Event> test) {
        assertThat(count(selector)).as(selector).isEqualTo(lines(test).size());
        long from = random.nextInt(200);
        long to = random.nextBoolean() ? 10_000 : from + 1 + random.nextInt(300);
        int limit = random.nextBoolean() ? 100 : 12_000;
        boolean forward = random.nextBoolean();
        List<String> all = lines(test.and(event -> event.second >= from && event.second < to));
        var actual = new ArrayList<String>();
        logQl().entries(
                        selector,
                        from * SECOND,
                        to * SECOND,
                        limit,
                        forward ? LogQl.Direction.FORWARD : LogQl.Direction.BACKWARD,
                        entry -> actual.add(entry.line()),
                        deadline());
        assertThat(actual)
                .as(selector)
                .isEqualTo((forward ? all : all.reversed()).stream().limit(limit).toList());
    }

    /** Returns the lines by time, and then by arrival. */
    private List<String> lines(Predicate<Event> test) {
        return events.stream()
                .filter(test)
                .sorted(Comparator.comparingLong(Event::second))
                .map(Event::line)
                .toList();
    }

    private long count(String selector) {
        return logQl()
                .instant("sum(count_over_time(" + selector + "[1d]))", 10_000 * SECOND, deadline())
                .series()
                .stream()
                .mapToLong(series -> (long) series.value(0))
                .sum();
    }

    private List<String> newest(String selector) {
        var lines = new ArrayList<String>();
        logQl().entries(
                        selector,
                        0,
                        10_000 * SECOND,
                        5_000,
                        LogQl.Direction.BACKWARD,
                        entry -> lines.add(entry.line()),
                        deadline());
        return lines;
    }

    private LogQl logQl() {
        return new LogQl(stream.queries());
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofMinutes(5));
    }
}
