package io.lynse.bench;

import io.lynse.bench.LogQueryTrial.CheckedQuery;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Counts the requests and the bytes of log queries over a block that is only in the object store.
 * Each kind of query gets a restarted node, so that its segment cache has no data.
 */
final class RemoteLogsTrial {
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final double MB = 1e6;
    private static final String REQUESTS =
            "lynse_object_store_requests_seconds_count{operation=\"get\"";
    private static final String BYTES = "lynse_segment_cache_downloaded_bytes_total";

    /** Receives one figure. */
    interface Report {
        void add(String key, double value, int decimals, String description);
    }

    private final Path launcher;
    private final Path directory;
    private final String compression;
    private final Map<String, String> storage;
    private final Report report;

    /**
     * @param storage the node's storage settings; without a store, a directory is used
     */
    RemoteLogsTrial(
            Path launcher,
            Path directory,
            String compression,
            Map<String, String> storage,
            Report report) {
        this.launcher = launcher;
        this.directory = directory;
        this.compression = compression;
        this.storage = new LinkedHashMap<>(storage);
        this.report = report;
        if (!storage.containsKey("s3_bucket"))
            this.storage.putIfAbsent("object_store_dir", directory.resolve("store").toString());
        this.storage.putIfAbsent("upload_interval", "5s");
    }

    void run(int events, GeneratedEvents generated, EventBatchFile input)
            throws IOException, InterruptedException {
        // The last batch seals the only block. Line ends are not stored.
        storage.put("flush_threshold", (input.bytes() - events) + "b");
        List<LogQueryTrial> trials = LogQueryTrial.all(generated);
        try (BenchServer server = start()) {
            for (int batch = 0; batch < input.batches(); batch++)
                server.ingest(0, batch, input.read(batch));
            awaitUpload(server);
            report.add(
                    "stored_mb",
                    server.metric("lynse_stream_stored_bytes") / MB,
                    1,
                    "MB of segments in the store");
            report.add(
                    "index_mb",
                    server.metric("lynse_segment_cache_index_bytes") / MB,
                    1,
                    "MB of local indexes");
            CheckedQuery lookup = query(trials, "trace_field_ms", 1);
            measure(server, "trace", "one trace id", lookup);
            measure(server, "trace_repeated", "the same id again", lookup);
            measure(server, "trace_other", "another id", query(trials, "trace_field_ms", 2));
            measure(server, "trace_word", "an id as a word", query(trials, "trace_word_ms", 3));
            server.shutDown();
        }
        measureCold(
                "trace_restarted", "one id after a restart", query(trials, "trace_field_ms", 4));
        measureCold("count_by_status", "count by status", query(trials, "count_by_status_ms", 0));
        measureCold("keyword_count", "count a keyword", query(trials, "keyword_count_ms", 0));
        measureCold(
                "full_scan",
                "read every line",
                new CheckedQuery(
                        "* | where len(_raw) > 0 | stats count",
                        data -> data.at("/rows/0/0").asLong(-1) == events));
        for (Path file : files(".ranges")) Files.delete(file);
        measureCold(
                "trace_unindexed", "one id without indexes", query(trials, "trace_field_ms", 5));
    }

    private static CheckedQuery query(List<LogQueryTrial> trials, String key, int round) {
        return trials.stream()
                .filter(trial -> trial.key().equals(key))
                .findFirst()
                .orElseThrow()
                .rounds()
                .apply(round);
    }

    private BenchServer start() throws IOException, InterruptedException {
        BenchServer server = BenchServer.start(launcher, directory, compression, storage);
        server.awaitReady();
        return server;
    }

    private void awaitUpload(BenchServer server) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + UPLOAD_TIMEOUT.toNanos();
        while (server.metric("lynse_stream_buffered_events") > 0
                || server.metric("lynse_pending_uploads") > 0
                || hasLocalSegments()) {
            if (System.nanoTime() > deadline)
                throw server.failure("the block did not move to the object store");
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private boolean hasLocalSegments() throws IOException {
        try {
            return !files(".seg").isEmpty();
        } catch (UncheckedIOException deletedDuringWalk) {
            return true;
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("data/collections"))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    private void measureCold(String key, String description, CheckedQuery query)
            throws IOException, InterruptedException {
        try (BenchServer server = start()) {
            measure(server, key, description, query);
            measure(server, key + "_repeated", description + ", repeated", query);
            server.shutDown();
        }
    }

    private void measure(BenchServer server, String key, String description, CheckedQuery query)
            throws IOException {
        double requests = server.metric(REQUESTS);
        double bytes = server.metric(BYTES);
        long startNanos = System.nanoTime();
        JsonNode data = server.query(query.text());
        double millis = (System.nanoTime() - startNanos) / 1e6;
        if (!query.isCorrect().test(data))
            throw server.failure("wrong answer to '%s': %.1000s".formatted(query.text(), data));
        report.add(
                key + "_requests",
                server.metric(REQUESTS) - requests,
                0,
                "requests: " + description);
        report.add(key + "_mb", (server.metric(BYTES) - bytes) / MB, 3, "MB");
        report.add(key + "_ms", millis, 0, "ms");
    }
}
