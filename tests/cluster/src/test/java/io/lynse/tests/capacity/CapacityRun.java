package io.lynse.tests.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.streams.NumberedEvents;
import io.lynse.tests.streams.NumberedTail;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Fills equal nodes to the sizes of the capacity table in docs/reference/limits.md, all at once.
 * The cluster then loses its leader, a disk, all processes and all disks.
 */
class CapacityRun {

    private static final int TAILS = 100;
    private static final String BACKUP = "full";
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final List<String> FULL_RESOURCES =
            List.of(
                    "metadata_bytes",
                    "property_bytes",
                    "aliases",
                    "streams",
                    "alert_rules",
                    "lookups",
                    "saved_query_bytes");

    /** The run takes long, so it continues after a failed verification. */
    private final List<Throwable> failures = new ArrayList<>();

    private long stepStartNanos = System.nanoTime();

    @Test
    void threeNodes() throws Exception {
        try (var cluster =
                new FullCluster("capacity", 3, System.getProperty("lynse.java-options", ""))) {
            run(
                    cluster,
                    Integer.getInteger("lynse.collections", 5000),
                    Integer.getInteger("lynse.rows", 2_000_000),
                    "1m");
        }
    }

    /** Ten JVMs on one machine cannot afford the optimizing compiler, or 200 queries a minute. */
    @Test
    void tenNodes() throws Exception {
        String options =
                "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -Dlynse.warm-up=false";
        try (var cluster = new FullCluster("capacity-ten-nodes", 10, options)) {
            run(
                    cluster,
                    Integer.getInteger("lynse.collections", 200),
                    Integer.getInteger("lynse.rows", 200_000),
                    "5m");
        }
    }

    private void run(FullCluster cluster, int collections, int rows, String ruleInterval)
            throws Exception {
        cluster.startAndRecover();
        report(cluster, "started " + cluster.nodes().size() + " nodes");
        ClusterClient client = cluster.client();
        var streams = new LogStreams(client);
        var catalog = new FullCatalog(client);
        List<Content.Growing> growing =
                List.of(
                        new LargeCollection(client, rows),
                        new SmallCollections(cluster.qdrantClient(), collections),
                        streams);
        var contents = new ArrayList<Content>(growing);
        contents.addAll(List.of(new SavedObjects(client, ruleInterval), catalog));
        for (Content content : contents) {
            content.fill();
            report(cluster, "created " + content);
        }
        awaitWarnings(cluster);

        killLeader(cluster, growing, streams);
        try (var writes = new BackgroundWrites(growing)) {
            Node wiped = cluster.follower();
            wiped.kill();
            Repository.deleteAll(wiped.dataDirectory());
            recover(cluster, writes, "rebuilt a wiped node");

            cluster.nodes().forEach(Node::kill);
            recover(cluster, writes, "restarted all nodes");
        }
        verify(cluster, contents);

        runBackupJob(cluster, "create");
        runBackupJob(cluster, "verify");
        cluster.wipeForRestore(BACKUP);
        cluster.startAndRecover();
        report(cluster, "restored the backup");
        try (var writes = new BackgroundWrites(growing)) {
            writes.awaitProgress();
            catalog.replaceOneCollection();
        }
        verify(cluster, contents);
        assertThat(failures).isEmpty();
        cluster.assertNoHiddenFault();
    }

    private static void awaitWarnings(FullCluster cluster) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertThat(
                                        cluster.problems()
                                                .valueStream()
                                                .filter(problem ->
                                                        problem.path("code")
                                                                .asString()
                                                                .equals(FullCluster.NEAR_LIMIT))
                                                .toList()
                                                .toString())
                                .contains(FULL_RESOURCES));
    }

    /** Another node has as many live tails as it allows. None may miss or repeat an event. */
    private void killLeader(FullCluster cluster, List<Content.Growing> growing, LogStreams streams)
            throws Exception {
        var tailed = new NumberedEvents(cluster.follower().api(), LogStreams.name(0));
        var tails = new ArrayList<NumberedTail>();
        try {
            while (tails.size() < TAILS) tails.add(new NumberedTail(tailed));
            assertThat(tailed.api().get("/api/v1/tail").status()).isEqualTo(429);
            try (var writes = new BackgroundWrites(growing)) {
                writes.awaitProgress();
                report(cluster, "opened the tails", writes);
                cluster.leader().kill();
                writes.awaitProgress();
                report(cluster, "killed the leader", writes);
                recover(cluster, writes, "restarted the old leader");
            }
            for (NumberedTail tail : tails)
                assertThat(tail.awaitNumbers(streams.events(0)))
                        .isEqualTo(NumberedEvents.numbers(0, streams.events(0)));
        } finally {
            for (NumberedTail tail : tails) tail.close();
        }
    }

    private void recover(FullCluster cluster, BackgroundWrites writes, String step)
            throws IOException {
        cluster.startAndRecover();
        writes.awaitProgress();
        report(cluster, step, writes);
    }

    private void verify(FullCluster cluster, List<Content> contents) throws IOException {
        for (Content content : contents) {
            try {
                content.verify();
                report(cluster, "verified " + content);
            } catch (AssertionError | RuntimeException failure) {
                report(cluster, "FAILED to verify " + content + ": " + failure);
                failures.add(failure);
            }
        }
    }

    private void runBackupJob(FullCluster cluster, String command) throws IOException {
        ClusterClient client = cluster.client();
        var job =
                Map.of(
                        "job",
                        client.call("/cluster/backup/" + command, Map.of("name", BACKUP))
                                .path("job")
                                .asString());
        JsonNode ended =
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(
                                () -> client.call("/cluster/backup/progress", job),
                                progress -> !progress.path("state").asString().equals("running"));
        assertThat(ended.path("state").asString()).as("%s", ended).isEqualTo("done");
        report(cluster, "backup " + command + ": " + ended.path("result"));
    }

    private void report(FullCluster cluster, String step, BackgroundWrites writes)
            throws IOException {
        report(
                cluster,
                step + "; the slowest write took " + writes.takeSlowest().toMillis() + " ms");
    }

    private void report(FullCluster cluster, String step) throws IOException {
        long now = System.nanoTime();
        System.out.printf(
                "%s capacity: %s (%s s, %s)%n",
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                step,
                Duration.ofNanos(now - stepStartNanos).toSeconds(),
                cluster.describeMemory());
        stepStartNanos = now;
    }
}
