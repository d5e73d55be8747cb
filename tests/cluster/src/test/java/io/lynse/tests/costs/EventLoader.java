package io.lynse.tests.costs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A log stream whose events all come from one host, and the requests that fill and scan it.
 *
 * @param apis the servers; each request goes to a random one, as behind a load balancer
 */
record EventLoader(List<Api> apis, String stream) {

    static final int BATCH = 1_000;
    private static final int CONNECTIONS = 4;
    private static final int DISTINCT_BATCHES = 64;
    private static final List<byte[]> BODIES = bodies();

    /** The lines have no time, so the events get their arrival time. */
    private static List<byte[]> bodies() {
        var random = new Random(11);
        return Stream.generate(() -> batch(random)).limit(DISTINCT_BATCHES).toList();
    }

    private static byte[] batch(Random random) {
        var lines = new StringBuilder();
        for (int line = 0; line < BATCH; line++) {
            lines.append(
                    String.format(
                            Locale.ROOT,
                            "level=%s method=GET path=/api/orders/%d status=%d took=%d user=u%d"
                                    + " trace=%016x msg=\"request completed\"\n",
                            random.nextInt(20) == 0 ? "error" : "info",
                            random.nextInt(100_000),
                            200 + 100 * random.nextInt(4),
                            random.nextInt(1_000),
                            random.nextInt(5_000),
                            random.nextLong()));
        }
        return lines.toString().getBytes(UTF_8);
    }

    /** Stores this many events, rounded up to whole batches. */
    void addEvents(int count) throws IOException {
        var claimed = new AtomicLong();
        repeat(() -> claimed.getAndAdd(BATCH) < count, this::sendBatch);
    }

    /** Stores events for the duration, and returns their number. */
    long ingest(Duration duration) throws IOException {
        return BATCH * repeat(during(duration), this::sendBatch);
    }

    /** Scans the whole stream repeatedly for the duration, and returns the number of scans. */
    long scan(Duration duration) throws IOException {
        return repeat(during(duration), this::scanOnce);
    }

    private void sendBatch() throws IOException {
        byte[] body = BODIES.get(ThreadLocalRandom.current().nextInt(BODIES.size()));
        Map<String, String> headers =
                Map.of("Content-Type", "text/plain", "X-Index", stream, "X-Host", "busy");
        JsonNode result =
                api().send("POST", "/api/v1/ingest/raw", headers, body).orFail("ingest").json();
        if (result.at("/data/accepted").asInt() != BATCH) {
            throw new IOException("expected " + BATCH + " accepted events: " + result);
        }
    }

    /** Each query has its own threshold, so that no cache answers it. */
    private void scanOnce() throws IOException {
        String query =
                "index=%s | where took > %s | stats avg(took) by status"
                        .formatted(stream, ThreadLocalRandom.current().nextDouble(100, 101));
        JsonNode result = api().post("/api/v1/query", Map.of("q", query)).orFail("query").json();
        if (result.at("/data/rows").isEmpty()) throw new IOException("expected rows: " + result);
    }

    private Api api() {
        return apis.get(ThreadLocalRandom.current().nextInt(apis.size()));
    }

    private interface Request {
        void send() throws IOException;
    }

    private static BooleanSupplier during(Duration duration) {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start < duration.toNanos();
    }

    private static long repeat(BooleanSupplier condition, Request request) throws IOException {
        var sent = new AtomicLong();
        RowLoader.runConcurrently(
                CONNECTIONS,
                () -> {
                    while (condition.getAsBoolean()) {
                        request.send();
                        sent.incrementAndGet();
                    }
                    return sent.get();
                });
        return sent.get();
    }
}
