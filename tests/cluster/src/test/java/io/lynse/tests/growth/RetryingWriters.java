package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.streams.NumberedEvents;
import io.lynse.tests.upgrade.ContinuousLoad;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes numbered batches in every way that makes a retry safe. Each attempt goes to a random node,
 * and a query through another one must then see every acknowledged batch.
 */
final class RetryingWriters {
    /** A batch of one host is large enough to leave its home group. */
    static final int BATCH = 60;

    static final String KEYED = "keyed";
    static final String PUSHED = "pushed";
    static final Map<String, Object> ITEMS =
            Map.of("database_name", "shop", "collection_name", "items");

    private static final String DELETED = "deleted";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private interface Request {
        ApiResponse send(Api api) throws IOException;
    }

    /** The acknowledged requests of one stream. */
    private record Writer(String stream, LongFunction<Request> batch, List<Request> acknowledged) {
        Writer(String stream, LongFunction<Request> batch) {
            this(stream, batch, new CopyOnWriteArrayList<>());
        }

        long events() {
            return (long) BATCH * acknowledged.size();
        }
    }

    /** The number of events in each stream, and of rows, at one time. */
    record Content(Map<String, Long> events, long rows) {
        void assertStoredIn(Api api) throws IOException {
            for (var stream : events.entrySet()) {
                assertThat(new NumberedEvents(api, stream.getKey()).stored())
                        .as(stream.getKey())
                        .isEqualTo(NumberedEvents.numbers(0, stream.getValue()));
            }
            assertThat(new NumberedEvents(api, DELETED).stored()).isEmpty();
            assertThat(api.call("/collection_shape", ITEMS).at("/shape/0").asLong())
                    .isEqualTo(rows);
        }
    }

    private final Supplier<List<Api>> nodes;
    private final AtomicLong clockLeadMillis = new AtomicLong();
    private final AtomicLong rows = new AtomicLong();
    private final AtomicLong deletions = new AtomicLong();
    private final List<Writer> writers =
            List.of(
                    new Writer(KEYED, from -> keyed(KEYED, from)),
                    new Writer("documents", RetryingWriters::documents),
                    new Writer(PUSHED, this::push));

    RetryingWriters(Supplier<List<Api>> nodes) {
        this.nodes = nodes;
        send(api -> api.post("/create_database", Map.of("database_name", "shop")));
        send(api -> api.post("/required_collection", RequestBodies.merge(ITEMS, Map.of("dim", 2))));
    }

    ContinuousLoad start() {
        var operations = new ArrayList<ContinuousLoad.Operation>();
        writers.forEach(writer -> operations.add(() -> write(writer)));
        operations.add(this::addRows);
        operations.add(this::writeAndDelete);
        return new ContinuousLoad(operations.stream().map(each -> each.thenPause(PAUSE)).toList());
    }

    /** Moves the timestamps of Loki entries past the start of the newest groups. */
    void advanceClock() {
        clockLeadMillis.addAndGet(Duration.ofMinutes(5).toMillis());
    }

    long acknowledged(String stream) {
        return content().events().getOrDefault(stream, 0L);
    }

    Content content() {
        return new Content(
                writers.stream().collect(Collectors.toMap(Writer::stream, Writer::events)),
                rows.get());
    }

    /** Sends every acknowledged batch of events again, as if its response had been lost. */
    void repeatAll() {
        writers.forEach(writer -> writer.acknowledged().forEach(this::send));
    }

    private void write(Writer writer) {
        Request request = writer.batch().apply(writer.events());
        send(request);
        writer.acknowledged().add(request);
        assertThat(count(writer.stream())).as(writer.stream()).isEqualTo(writer.events());
    }

    private void addRows() {
        List<Long> ids = NumberedEvents.numbers(rows.get(), rows.get() + BATCH);
        List<List<Long>> vectors = ids.stream().map(id -> List.of(id, 1L)).toList();
        var body = RequestBodies.merge(ITEMS, Map.of("ids", ids, "vectors", vectors));
        send(api -> api.post("/upsert", body));
        rows.addAndGet(BATCH);
    }

    private void writeAndDelete() {
        send(keyed(DELETED, BATCH * deletions.getAndIncrement()));
        send(api ->
                api.post(
                        "/api/v1/query",
                        Map.of("q", "from " + DELETED + " | where n >= 0 | delete")));
        assertThat(count(DELETED)).as("events after a deletion").isZero();
    }

    private long count(String stream) {
        return send(api -> new NumberedEvents(api, stream).query("stats count"))
                .json()
                .at("/data/rows/0/0")
                .asLong();
    }

    private static Request keyed(String stream, long from) {
        List<String> lines =
                NumberedEvents.numbers(from, from + BATCH).stream()
                        .map(n -> "n=" + n + " host=web-1")
                        .toList();
        return api -> new NumberedEvents(api, stream).sendLines(lines, stream + "-" + from);
    }

    private static Request documents(long from) {
        List<Long> numbers = NumberedEvents.numbers(from, from + BATCH);
        // With a key, the request fails as a whole. A new key leaves the deduplication to the ids.
        return api ->
                new NumberedEvents(api, "documents")
                        .bulk(
                                "index",
                                numbers,
                                true,
                                Map.of("Idempotency-Key", "attempt-" + System.nanoTime()));
    }

    private Request push(long from) {
        String nanos = (System.currentTimeMillis() + clockLeadMillis.get()) + "000000";
        var streams = new ArrayList<Object>();
        for (long n = from; n < from + BATCH; n++) {
            streams.add(
                    Map.of(
                            "stream", Map.of("index", PUSHED, "host", "web-" + n % BATCH),
                            "values", List.of(List.of(nanos, "n=" + n))));
        }
        return api -> api.post("/loki/api/v1/push", Map.of("streams", streams));
    }

    /** Retries after a server error or a lost connection, as a shipper does. */
    private ApiResponse send(Request request) {
        ApiResponse last =
                await().atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .dontCatchUncaughtExceptions()
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(
                                () -> {
                                    List<Api> running = nodes.get();
                                    return request.send(
                                            running.get(
                                                    ThreadLocalRandom.current()
                                                            .nextInt(running.size())));
                                },
                                response -> response.status() < 500 && response.status() != 429);
        assertThat(last.status()).as("%s", last).isIn(200, 204);
        return last;
    }
}
