package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.bench.workload.DirectoryS3;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.streams.RemoteMonth.Line;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * A node with the chart's heap has as many segments in S3 as a month at 50 GB a day. It starts, and
 * serves ten month-long panels at once, beside ingest. The segments are small, and have one chunk
 * each.
 */
class RemoteMonthRun {
    private static final String ALL = "{namespace=~\".+\"}";
    private static final int STEP_SECONDS = 3600;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final RemoteMonth month = RemoteMonth.of(Integer.getInteger("lynse.blocks", 2800));
    private final long startNanos = System.nanoTime();

    /** A query that sums the values of the lines by one label. */
    private record Panel(String query, Function<Line, String> label, ToIntFunction<Line> value) {}

    @Test
    void tenPanelsRunBesideIngest(@TempDir Path temporary) throws Exception {
        Path bucket = temporary.resolve("store");
        try (var s3 = new DirectoryS3(bucket, Duration.ZERO);
                Node node =
                        Node.shard(
                                        "a",
                                        FreePorts.find(1).getFirst(),
                                        Repository.freshDirectory("remote-month"))
                                .withVariables(s3.environment())
                                .withVariables(
                                        Map.of(
                                                "LYNSE_JAVA_OPTS",
                                                "-Xmx1536m",
                                                "LYNSE_STORAGE_UPLOAD_INTERVAL",
                                                "5s"))) {
            RemoteMonth.writeAndUpload(node.start().awaitReady().api());
            node.stop();
            month.addTo(node.dataDirectory(), bucket);
            report("generated");
            RemoteMonth.writeAndUpload(node.start().awaitReady().api());
            node.stop();
            report("uploaded the block lists, and stopped");
            StoredManifest before = restorePoint(bucket);

            Api api = node.start().awaitReady().api().withTimeout(TIMEOUT);
            report("ready");
            var live = new NumberedEvents(api, "live");
            var sent = new AtomicLong();
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<Panel>> running =
                        panels().stream()
                                .map(panel -> threads.submit(() -> verify(api, panel)))
                                .toList();
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(100))
                        .until(() -> {
                            live.send(sent.get(), sent.addAndGet(50), null).orFail("ingest");
                            return running.stream().allMatch(Future::isDone);
                        });
                for (Future<Panel> panel : running) panel.get();
            }
            report(
                    "%s GETs, %s events ingested, %s MiB resident, %s of CPU"
                            .formatted(
                                    s3.takeReads().gets(),
                                    sent,
                                    node.residentBytes() >> 20,
                                    node.cpuTime()));
            assertThat(live.count()).isEqualTo(sent.get());

            RemoteMonth.writeAndUpload(api);
            StoredManifest after = restorePoint(bucket);
            assertThat(after.blockLists()).isNotEmpty().isEqualTo(before.blockLists());
            long manifestBytes =
                    Files.size(bucket.resolve(after.key()))
                            + after.files().stream()
                                    .filter(file -> file.file().path().contains("/manifest_"))
                                    .mapToLong(ManifestFile::objectBytes)
                                    .sum();
            report("the two manifests have " + manifestBytes + " bytes");
            assertThat(manifestBytes).isLessThan(32 << 10);
        }
    }

    private List<Panel> panels() {
        Line needle = month.line(month.events() / 3);
        return List.of(
                count("namespace", ALL, Line::namespace, _ -> true),
                count("app", ALL, Line::app, _ -> true),
                count("pod", "{app=\"app3\"}", Line::pod, line -> line.app().equals("app3")),
                count("namespace", ALL + " |= \"failed\"", Line::namespace, Line::failed),
                count("app", ALL + " |= \"" + needle.trace() + "\"", Line::app, needle::equals),
                count(
                        "app",
                        "{namespace=\"team1\"} |~ \"(?i)FAIL\"",
                        Line::app,
                        line -> line.failed() && line.namespace().equals("team1")),
                count(
                        "result",
                        "{app=\"app9\"} | logfmt",
                        line -> line.failed() ? "failed" : "ok",
                        line -> line.app().equals("app9")),
                count(
                        "pod",
                        "{app=\"app20\"} | logfmt | result=\"failed\"",
                        Line::pod,
                        line -> line.failed() && line.app().equals("app20")),
                count(
                        "app",
                        "{pod=\"app30-1\"} != \"failed\"",
                        Line::app,
                        line -> !line.failed() && line.pod().equals("app30-1")),
                new Panel(
                        "sum by (namespace) (bytes_over_time(" + ALL + " [1h]))",
                        Line::namespace,
                        line -> line.text().length()));
    }

    private static Panel count(
            String by, String selection, Function<Line, String> label, Predicate<Line> matches) {
        return new Panel(
                "sum by (%s) (count_over_time(%s [1h]))".formatted(by, selection),
                label,
                line -> matches.test(line) ? 1 : 0);
    }

    private Panel verify(Api api, Panel panel) throws IOException {
        JsonNode result =
                api.get(
                                "/loki/api/v1/query_range?start=%s&end=%s&step=%s&query=%s"
                                        .formatted(
                                                month.startSecond(),
                                                month.endSecond(),
                                                STEP_SECONDS,
                                                URLEncoder.encode(panel.query, UTF_8)))
                        .orFail(panel.query)
                        .json()
                        .at("/data/result");
        report(panel.query);
        var actual = new HashMap<String, Integer>();
        for (JsonNode series : result) {
            String label = series.path("metric").iterator().next().asString();
            for (JsonNode point : series.path("values"))
                actual.merge(
                        label + " " + point.path(0).asLong(),
                        Integer.valueOf(point.path(1).asString()),
                        Integer::sum);
        }
        Map<String, Integer> expected =
                month.lines()
                        .filter(line -> panel.value.applyAsInt(line) > 0)
                        .collect(
                                Collectors.groupingBy(
                                        line ->
                                                panel.label.apply(line)
                                                        + " "
                                                        + Math.ceilDiv(line.second(), STEP_SECONDS)
                                                                * STEP_SECONDS,
                                        Collectors.summingInt(panel.value)));
        assertThat(actual).as(panel.query).isNotEmpty().isEqualTo(expected);
        return panel;
    }

    private static StoredManifest restorePoint(Path bucket) {
        var reader = new BucketReader(new DirectoryObjectStore(bucket));
        return reader.restorePoint(reader.clusterIds().getFirst(), BucketLayout.STANDALONE_GROUP)
                .orElseThrow();
    }

    private void report(String step) {
        System.out.println(
                "remote month, "
                        + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds()
                        + " s: "
                        + step);
    }
}
