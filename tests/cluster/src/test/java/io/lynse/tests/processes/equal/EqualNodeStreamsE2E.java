package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.FileCorruption;
import io.lynse.tests.streams.NumberedEvents;
import io.lynse.tests.streams.NumberedTail;

import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Kills and wipes equal nodes while a client ingests log events and another one tails them. */
class EqualNodeStreamsE2E {
    private static final String STREAM = "app";
    private static final int BATCH_EVENTS = 50;
    private static final int FILLER_EVENTS = 80;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    void everyAcknowledgedEventIsStoredAndTailedOnce() throws Exception {
        assumeTrue(Files.isExecutable(Nginx.PROGRAM), "nginx is not installed");
        try (var cluster = new EqualCluster("equal-node-streams", 3, 4)) {
            cluster.start();
            // A tail ends with the node that serves it, so nginx sends it to the node that
            // survives.
            Node survivor = cluster.node(0);
            try (Nginx nginx = Nginx.start(cluster.directory(), List.of(survivor));
                    var tail = new NumberedTail(new NumberedEvents(nginx.api(), STREAM))) {
                var ingest =
                        CompletableFuture.runAsync(
                                () -> ingest(cluster.nodes()), Thread::startVirtualThread);
                try {
                    for (Node victim : List.of(cluster.node(1), cluster.node(2)))
                        killDuringIngest(victim, survivor);
                } finally {
                    stopped.set(true);
                }
                ingest.join();
                assertThat(tail.awaitNumbers(acknowledged.get()))
                        .isEqualTo(NumberedEvents.numbers(0, acknowledged.get()));
            }
            for (Node node : cluster.nodes()) assertEachEventIsStoredOnce(node);

            wipeAndRebuild(cluster, cluster.node(2));
        }
    }

    @Test
    void aMemberWithACorruptSegmentIsRebuilt() throws IOException {
        try (var cluster = new EqualCluster("equal-node-corrupt-stream", 3, 1)) {
            cluster.withEnvironment(2, Map.of("LYNSE_SCRUB_INTERVAL", "10s"));
            cluster.start();
            Api api = cluster.node(0).api();
            acknowledged.set(2000);
            new NumberedEvents(api, STREAM).send(0, acknowledged.get(), null).orFail("ingest");
            Node victim = cluster.node(2);
            await().atMost(TIMEOUT).until(() -> eventsOn(victim) == acknowledged.get());
            checkpoint(api);
            Path data = cluster.directory().resolve("data").resolve(victim.name());
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> !segmentsUnder(data).isEmpty());

            FileCorruption.flipBitInLargestFile(segmentsUnder(data).getFirst());

            await().atMost(TIMEOUT)
                    .until(() ->
                            victim.output()
                                    .contains("installed snapshot, replacing the local" + " data"));
            assertThat(victim.output()).contains("stream segment is corrupt");
            EqualCluster.awaitHealthy(victim, 3);
            await().atMost(TIMEOUT).until(() -> eventsOn(victim) == acknowledged.get());
            assertEachEventIsStoredOnce(victim);
        }
    }

    /** Returns the segments of a node, or none until the streams have a finished commit. */
    private static List<Path> segmentsUnder(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file ->
                            file.toString().endsWith(".seg")
                                    && Files.exists(file.resolveSibling("manifest_1")))
                    .toList();
        }
    }

    /** Sends each batch to the nodes in turn, with the same key, until one acknowledges it. */
    private void ingest(List<Node> nodes) {
        var attempts = new AtomicInteger();
        while (!stopped.get()) {
            long from = acknowledged.get();
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> send(nodes.get(attempts.getAndIncrement() % nodes.size()), from));
            acknowledged.addAndGet(BATCH_EVENTS);
        }
    }

    private static boolean send(Node node, long from) throws IOException {
        ApiResponse response =
                new NumberedEvents(node.api(), STREAM)
                        .send(from, from + BATCH_EVENTS, "batch-" + from);
        assertThat(response.status()).as(response.text()).isIn(200, 503, 504);
        return response.status() == 200;
    }

    private void killDuringIngest(Node victim, Node observer) throws IOException {
        EqualCluster.awaitStatus(
                observer,
                status -> EqualCluster.isHealthy(status, 3) && hasPrimary(status, victim));
        awaitMoreBatches();
        victim.kill();
        awaitMoreBatches();
        EqualCluster.awaitHealthy(victim.start().awaitReady(), 3);
    }

    private static boolean hasPrimary(JsonNode status, Node node) {
        return status.path("nodes")
                .valueStream()
                .anyMatch(each ->
                        each.path("id").asString().equals(node.name())
                                && each.path("primaries").asInt() > 0);
    }

    private void awaitMoreBatches() {
        long target = acknowledged.get() + 10 * BATCH_EVENTS;
        await().atMost(TIMEOUT).until(() -> acknowledged.get() >= target);
    }

    private void assertEachEventIsStoredOnce(Node node) throws IOException {
        assertThat(new NumberedEvents(node.api(), STREAM).stored())
                .isEqualTo(NumberedEvents.numbers(0, acknowledged.get()));
    }

    private void wipeAndRebuild(EqualCluster cluster, Node node) throws IOException {
        trimLogs(cluster.node(0).api());
        long expected = acknowledged.get() + FILLER_EVENTS;
        node.kill();
        FileSystemUtils.deleteRecursively(cluster.directory().resolve("data").resolve(node.name()));
        EqualCluster.awaitHealthy(node.start().awaitReady(), 3);

        assertThat(node.output()).contains("snapshot fetched and verified");
        await().atMost(TIMEOUT).until(() -> eventsOn(node) == expected);
        cluster.node(0).kill();
        await().atMost(TIMEOUT).untilAsserted(() -> assertEachEventIsStoredOnce(node));
    }

    /**
     * Fills several log segments of each group and takes a checkpoint, which trims them. A new
     * member then needs a checkpoint.
     */
    private static void trimLogs(Api api) throws IOException {
        List<String> lines =
                IntStream.range(0, FILLER_EVENTS)
                        .mapToObj(n -> "host=web-" + n + " " + "x".repeat(500_000))
                        .toList();
        new NumberedEvents(api, "filler").sendLines(lines, null).orFail("ingest");
        checkpoint(api);
    }

    private static void checkpoint(Api api) throws IOException {
        Map<String, ?> collection = Map.of("database_name", "db", "collection_name", "rows");
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        api.callWithRetry("/required_collection", collection);
        api.call("/checkpoint", collection);
    }

    /** With three nodes, each one has a member of every group. */
    private static long eventsOn(Node node) throws IOException {
        return (long)
                node.api()
                        .get("/metrics")
                        .text()
                        .lines()
                        .filter(line -> line.startsWith("lynse_stream_events{"))
                        .mapToDouble(
                                line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .sum();
    }
}
