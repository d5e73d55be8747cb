package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The log routes over a block that is large enough to be read by ranges. */
class RemoteRangesIT {
    private static final int EVENTS = 40_000;
    private static final int TARGET = 20_000;
    private static final Instant START = Instant.parse("2026-01-15T00:00:00Z");

    private final Random random = new Random(1);
    private final List<String> ids =
            IntStream.range(0, EVENTS).mapToObj(_ -> "x" + hex() + hex()).toList();

    @TempDir Path directory;

    private String hex() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    private String line(int n) {
        return "time=" + START.plusSeconds(n) + " n=" + n + " id=" + ids.get(n);
    }

    private List<Path> files(String root, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(root))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    /** Returns the lines that a LogQL query finds from one event to before another. */
    private static List<String> logQl(Server node, String query, int from, int to)
            throws IOException {
        String path =
                "/loki/api/v1/query_range?direction=forward&query=%s&start=%s&end=%s"
                        .formatted(
                                URLEncoder.encode(query, UTF_8),
                                START.plusSeconds(from),
                                START.plusSeconds(to));
        return node.api()
                .get(path)
                .orFail(query)
                .json()
                .at("/data/result")
                .valueStream()
                .flatMap(stream -> stream.path("values").valueStream())
                .map(entry -> entry.path(1).asString())
                .toList();
    }

    private static void assertReadsOneChunk(
            Server node, int idPages, Callable<List<String>> query, String... lines)
            throws Exception {
        long requests = node.metric("lynse_segment_cache_requests_total");
        long bytes = node.metric("lynse_segment_cache_downloaded_bytes_total");

        assertThat(query.call()).containsExactlyInAnyOrder(lines);

        assertThat(node.metric("lynse_segment_cache_requests_total") - requests)
                .isBetween(1L, idPages + 1L);
        assertThat(node.metric("lynse_segment_cache_downloaded_bytes_total") - bytes)
                .isBetween(1L, node.metric("lynse_stream_stored_bytes") / 4);
    }

    @Test
    void aLookupReadsOneChunkAndTheOtherRoutesFindEveryEvent() throws Exception {
        Map<String, ?> settings =
                Map.of(
                        "lynse.store.directory", directory.resolve("store").toString(),
                        "lynse.store.upload-interval", "200ms",
                        "lynse.logs.flush-threshold", "1B");
        try (Server node = Server.node(directory.resolve("node"), settings)) {
            var events = new NumberedEvents(node.api(), "app");
            events.sendLines(IntStream.range(0, EVENTS).mapToObj(this::line).toList(), null)
                    .orFail("ingest");
            await().atMost(Server.TIMEOUT)
                    .ignoreException(UncheckedIOException.class) // a file vanished during the walk
                    .until(() ->
                            node.metric("lynse_stream_buffered_events") == 0
                                    && node.metric("lynse_pending_uploads") == 0
                                    && files("node", ".seg").isEmpty());
            assertThat(node.metric("lynse_segment_cache_index_bytes")).isPositive();

            int blocks = files("store", ".sum").size();
            String lookup = "search id=" + ids.get(TARGET);
            assertReadsOneChunk(
                    node,
                    blocks,
                    () -> events.query(lookup).json().at("/data/events").findValuesAsString("_raw"),
                    line(TARGET));

            assertReadsOneChunk(
                    node,
                    blocks,
                    () -> logQl(node, "{index=\"app\"} |= `" + ids.get(7) + "`", 0, EVENTS),
                    line(7));
            assertReadsOneChunk(
                    node,
                    0,
                    () -> logQl(node, "{index=\"app\"}", 30_000, 30_002),
                    line(30_000),
                    line(30_001));
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, EVENTS));
        }
    }
}
