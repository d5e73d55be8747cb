package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.model.request.StoreReads;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The member that reads the object store, and the cost that a query reports. */
class StoreReadsIT {
    private static final int EVENTS = 200;
    private static final String FUTURE = "2090-01-01T00:00:00Z";
    private static final Map<String, ?> FRONT =
            Map.of("lynse.logs.flush-threshold", "1B", "lynse.http.slow-query", "1ns");

    private final Logger logger =
            (Logger) LoggerFactory.getLogger("io.lynse.http.running.SlowQueryLog");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    logged.add(event.getKeyValuePairs().toString());
                }
            };

    @TempDir Path directory;

    @AfterEach
    void detachAppender() {
        logger.detachAppender(appender);
    }

    @Test
    void aStandaloneNodeReportsItsReads() throws IOException {
        try (Server node = node("a", FRONT)) {
            assertReportsReads(node.api(), node);
        }
    }

    @Test
    void aCoordinatorReadsThroughThePrimariesAndSumsTheirReads() throws IOException {
        try (Server a = node("a", Map.of());
                Server replica = node("replica", Map.of());
                Server b = node("b", Map.of());
                Server coordinator =
                        StreamCoordinators.start(
                                directory,
                                "c1",
                                List.of(
                                        Map.of(
                                                "name",
                                                "sg0",
                                                "primary",
                                                a.api().base(),
                                                "replicas",
                                                List.of(replica.api().base())),
                                        Map.of("name", "sg1", "primary", b.api().base())),
                                NodeAddress.parse(b.api().base()),
                                FRONT)) {
            StreamCoordinators.awaitStatus(coordinator.api(), "healthy");
            // Wrong timestamps must not send every query to the primary.
            new NumberedEvents(coordinator.api(), "future")
                    .sendLines(
                            IntStream.range(0, 16)
                                    .mapToObj(n -> "time=" + FUTURE + " host=web-" + n)
                                    .toList(),
                            null)
                    .orFail("ingest");
            assertReportsReads(coordinator.api(), a, replica, b);

            // The routing starts with the first probe after an upload.
            await().untilAsserted(() -> assertServesOnlyNewEvents(replica, coordinator.api()));
        }
    }

    private static void assertServesOnlyNewEvents(Server replica, Api api) throws IOException {
        int served = 0;
        for (int i = 0; i < 200 && served < 20; i++) {
            assertThat(serves(replica, api, "-1d")).isFalse();
            if (serves(replica, api, "now")) served++;
        }
        assertThat(served).isEqualTo(20);
    }

    private static boolean serves(Server node, Api api, String from) throws IOException {
        long before = node.metric("lynse_shard_query_requests_total");
        api.post(
                        "/api/v1/query",
                        Map.of("q", "from native | stats count", "from", from, "to", FUTURE))
                .orFail("query");
        return node.metric("lynse_shard_query_requests_total") > before;
    }

    private void assertReportsReads(Api api, Server... nodes) throws IOException {
        appender.start();
        logger.addAppender(appender);
        for (String stream : List.of("native", "streamed", "loki"))
            new NumberedEvents(api, stream).send(0, EVENTS, null).orFail("ingest");
        await().ignoreException(UncheckedIOException.class) // a file vanished during the walk
                .until(() ->
                        sum("lynse_stream_buffered_events", nodes) == 0 && !hasLocalSegments());

        var query = Map.of("q", "from native", "read_from", "primary");
        StoreReads reads =
                assertMatchesMetrics(
                        () ->
                                readsOf(
                                        api.post("/api/v1/query", query)
                                                .orFail("query")
                                                .json()
                                                .path("meta")),
                        nodes);
        await().untilAsserted(() ->
                assertThat(logged)
                        .anyMatch(entry ->
                                entry.contains(
                                        "store_gets=\"%s\", store_bytes=\"%s\""
                                                .formatted(reads.gets(), reads.bytes()))));
        assertThat(
                        api.post("/api/v1/query", query)
                                .orFail("query")
                                .json()
                                .path("meta")
                                .propertyNames())
                .contains("scanned")
                .doesNotContain("store_gets", "store_bytes");

        assertMatchesMetrics(() -> streamedReads(api), nodes);
        assertMatchesMetrics(() -> lokiReads(api), nodes);
    }

    private interface Query {
        StoreReads run() throws IOException;
    }

    private static StoreReads assertMatchesMetrics(Query query, Server... nodes)
            throws IOException {
        StoreReads before = totals(nodes);
        StoreReads reported = query.run();
        assertThat(reported.gets()).isPositive();
        assertThat(before.plus(reported)).isEqualTo(totals(nodes));
        return reported;
    }

    private static StoreReads streamedReads(Api api) throws IOException {
        String body =
                api.post(
                                "/api/v1/query/stream",
                                Map.of("q", "from streamed", "read_from", "primary"))
                        .orFail("query")
                        .text();
        return readsOf(Api.JSON.readTree(body.lines().toList().getLast()).path("__meta"));
    }

    private static StoreReads lokiReads(Api api) throws IOException {
        JsonNode store =
                api.get(
                                "/loki/api/v1/query_range?read_from=primary&limit=1000&query=%7Bindex=%22loki%22%7D")
                        .orFail("query")
                        .json()
                        .requiredAt("/data/stats/querier/store");
        return new StoreReads(
                store.required("totalChunksDownloaded").asLong(),
                store.requiredAt("/chunk/compressedBytes").asLong());
    }

    private static StoreReads readsOf(JsonNode meta) {
        return new StoreReads(
                meta.required("store_gets").asLong(), meta.required("store_bytes").asLong());
    }

    private static StoreReads totals(Server... nodes) throws IOException {
        return new StoreReads(
                sum("lynse_segment_cache_requests_total", nodes),
                sum("lynse_segment_cache_downloaded_bytes_total", nodes));
    }

    private static long sum(String metric, Server... nodes) throws IOException {
        long sum = 0;
        for (Server node : nodes) sum += node.metric(metric);
        return sum;
    }

    private boolean hasLocalSegments() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("nodes"))) {
            return files.anyMatch(file -> file.toString().endsWith(".seg"));
        }
    }

    private Server node(String name, Map<String, ?> more) {
        var settings = new HashMap<String, Object>(more);
        settings.put("lynse.store.directory", directory.resolve("store").toString());
        settings.put("lynse.store.upload-interval", "200ms");
        return Server.node(directory.resolve("nodes").resolve(name), settings);
    }
}
