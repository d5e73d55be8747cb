package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Nodes whose log blocks are in MinIO. */
class RemoteBlocksE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int CACHE_BYTES = 128 << 10;
    private static final int BLOCK_EVENTS = 500;
    private static final int BLOCKS = 50;

    private final Random random = new Random(1);

    @Test
    void scansOfTenTimesTheCacheSizeAreCorrectAndStayWithinIt() throws Exception {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        Path directory = Repository.freshDirectory("remote-blocks");
        try (MinioServer minio = new MinioServer(directory).start();
                Node node =
                        Node.shard(
                                        "a",
                                        FreePorts.find(1).getFirst(),
                                        directory,
                                        "--storage-flush-threshold=1kb",
                                        "--storage-upload-interval=1s",
                                        "--storage-cache-max-bytes=0",
                                        "--request-timeout-secs=20",
                                        "--storage-segment-cache-size=" + CACHE_BYTES)
                                .withVariables(minio.environment())) {
            var events = new NumberedEvents(node.start().awaitReady().api(), "app");
            sendBlocks(events, 0, BLOCKS - 5);
            awaitNoLocalSegments(node);
            minio.stop();
            sendBlocks(events, BLOCKS - 5, BLOCKS);
            assertThat(events.query("stats sum(n)").json().at("/error/message").asString())
                    .contains(MinioServer.BUCKET, "/blocks/");
            minio.start();
            awaitNoLocalSegments(node);
            assertThat(metric(node, "lynse_stream_stored_bytes")).isGreaterThan(10 * CACHE_BYTES);

            assertScansAreCorrectAndBounded(node, events);
            node.kill();
            node.start().awaitReady();
            assertScansAreCorrectAndBounded(node, events);
        }
    }

    @Test
    void equalNodesMoveTheirBlocksAndReadThemAfterANodeIsLost() throws IOException {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        try (MinioServer minio =
                        new MinioServer(Repository.freshDirectory("remote-blocks-store")).start();
                var cluster =
                        new EqualCluster(
                                "remote-blocks-equal",
                                3,
                                2,
                                "--storage-flush-threshold=1kb",
                                "--storage-upload-interval=1s")) {
            cluster.withStore(minio.environment()).start();
            var events = new NumberedEvents(cluster.node(0).api(), "app");
            events.send(0, 2000, null).orFail("ingest");
            for (Node node : cluster.nodes()) {
                await().atMost(TIMEOUT)
                        .until(() -> metric(node, "lynse_stream_buffered_events") == 0);
                // A replica deletes its files at its next periodic checkpoint.
                awaitNoLocalSegments(node);
            }

            cluster.node(2).kill();

            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 2000));
        }
    }

    private void sendBlocks(NumberedEvents events, int from, int to) throws IOException {
        for (long block = from; block < to; block++) {
            List<String> lines =
                    LongStream.range(block * BLOCK_EVENTS, (block + 1) * BLOCK_EVENTS)
                            .mapToObj(n -> "n=" + n + " token=" + randomToken())
                            .toList();
            events.sendLines(lines, null).orFail("ingest");
        }
    }

    private String randomToken() {
        var bytes = new byte[64];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static void awaitNoLocalSegments(Node node) {
        await().atMost(TIMEOUT)
                .ignoreException(UncheckedIOException.class) // a file vanished during the walk
                .until(() -> metric(node, "lynse_pending_uploads") == 0 && !hasSegments(node));
    }

    private static boolean hasSegments(Node node) throws IOException {
        try (Stream<Path> files = Files.walk(node.dataDirectory())) {
            return files.anyMatch(file -> file.toString().endsWith(".seg"));
        }
    }

    private static void assertScansAreCorrectAndBounded(Node node, NumberedEvents events)
            throws Exception {
        File cache = node.dataDirectory().resolve("segment-cache").toFile();
        Callable<List<Long>> scan = events::stored;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<Long>>> scans =
                    List.of(threads.submit(scan), threads.submit(scan), threads.submit(scan));
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        assertThat(size(cache)).isLessThanOrEqualTo(CACHE_BYTES);
                        return scans.stream().allMatch(Future::isDone);
                    });
            for (Future<List<Long>> each : scans)
                assertThat(each.get()).isEqualTo(NumberedEvents.numbers(0, BLOCKS * BLOCK_EVENTS));
        }
        assertThat(size(cache)).isPositive();
        assertThat(metric(node, "lynse_segment_cache_evictions_total")).isPositive();
    }

    private static long size(File directory) {
        File[] files = directory.listFiles();
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    private static double metric(Node node, String name) throws IOException {
        return node.api()
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow();
    }
}
