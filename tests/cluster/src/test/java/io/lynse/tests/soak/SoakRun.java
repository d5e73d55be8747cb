package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.process.CoordinatorStatus;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs a steady load on three equal nodes with an S3 store, and kills two of the nodes in turn. The
 * third node runs throughout, because a restart would hide its leaks.
 */
class SoakRun {
    private static final int NODES = 3;
    private static final Duration AUDIT_RETENTION = Duration.ofDays(365);

    /** Matches the log lines of faults that the cluster repairs before a client can detect them. */
    private static final Pattern HIDDEN_FAULT =
            Pattern.compile(
                    "unexpected error|fatal|corrupt|differs? from|Exception in thread|LEAK:");

    private interface Task {
        void run() throws Exception;
    }

    private final SoakSettings settings = SoakSettings.fromSystemProperties();
    private final CountDownLatch stop = new CountDownLatch(1);

    @Test
    void nothingIsLostAndResourceUseLevelsOff() throws Exception {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        System.out.println(settings);
        Path directory = Repository.freshDirectory("soak");
        try (var minio = new MinioServer(directory).start();
                var cluster =
                        new EqualCluster(
                                directory, NODES, settings.groups(), settings.nodeEnvironment())) {
            cluster.withStore(minio.environment()).start();
            // The leading coordinator is the first victim.
            List<Node> victims = new ArrayList<>();
            for (Node node : cluster.nodes())
                victims.add(CoordinatorStatus.isLeader(node) ? 0 : victims.size(), node);
            Node survivor = victims.removeLast();
            report(survivor.name() + " runs throughout");
            List<Workload> workloads = createWorkloads(cluster, survivor);
            var sampler =
                    new ResourceSampler(
                            cluster, survivor, minio.bucketDirectory(), settings.groups());

            var tasks = new ArrayList<Task>();
            for (Workload workload : workloads) tasks.add(() -> runRounds(workload));
            tasks.add(() -> killInTurn(victims, survivor));
            tasks.add(() -> sampleAtFixedRate(sampler));
            runConcurrently(tasks);

            workloads.forEach(System.out::println);
            workloads.forEach(Workload::verify);
            EqualCluster.awaitHealthy(survivor, NODES);
            assertUploadedBlocksWereRead(cluster);
            // The nodes that were killed must have all data too.
            survivor.kill();
            workloads.forEach(Workload::verify);
            workloads.forEach(this::awaitExpiry);
            for (Node node : cluster.nodes()) {
                assertThat(node.output().lines().filter(HIDDEN_FAULT.asPredicate()))
                        .as("faults in the log of %s", node.name())
                        .isEmpty();
            }
            assertThat(sampler.reportGrowth())
                    .as("growing resources; see samples.csv in %s", directory)
                    .isEmpty();
        }
    }

    private List<Workload> createWorkloads(EqualCluster cluster, Node survivor) {
        var client =
                new RetryingClient(
                        cluster.nodes().stream().map(Node::api).toList(), settings.seed());
        client.post("/create_database", Map.of("database_name", RetryingClient.DATABASE));
        client.post(
                "/cluster/set-retention",
                Map.of(
                        "stream",
                        "audit",
                        "retention",
                        AUDIT_RETENTION.toDays() + "d",
                        "confirm",
                        true));
        return List.of(
                new ChangingRows(client, settings),
                new ExpiringRows(client, settings),
                new LogEvents(client, "app", settings.eventsPerRound(), settings.retention()),
                // These few events must outlast every kill and every sweep.
                new LogEvents(client, "audit", 1, AUDIT_RETENTION),
                new ShortLivedObjects(client, survivor.api()));
    }

    /** Runs the tasks until the duration has passed, or until one of them fails. */
    private void runConcurrently(List<Task> tasks) throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            var ended = new ExecutorCompletionService<Task>(threads);
            List<Future<Task>> results =
                    tasks.stream()
                            .map(task ->
                                    ended.submit(() -> {
                                        task.run();
                                        return task;
                                    }))
                            .toList();
            try {
                Future<Task> failed = ended.poll(settings.duration().toSeconds(), TimeUnit.SECONDS);
                if (failed != null) failed.get();
            } finally {
                stop.countDown();
            }
            for (Future<Task> result : results) result.get();
        }
    }

    private void runRounds(Workload workload) throws InterruptedException {
        long verifiedNanos = System.nanoTime();
        do {
            workload.runRound();
            if (System.nanoTime() - verifiedNanos > settings.verifyInterval().toNanos()) {
                workload.verify();
                workload.maintain();
                verifiedNanos = System.nanoTime();
            }
        } while (pause(settings.roundInterval()));
    }

    private void sampleAtFixedRate(ResourceSampler sampler) throws Exception {
        for (Instant due = Instant.now();
                pauseUntil(due);
                due = due.plus(settings.sampleInterval())) {
            sampler.sample();
        }
    }

    private void killInTurn(List<Node> victims, Node survivor)
            throws IOException, InterruptedException {
        Instant due = Instant.now().plus(settings.killInterval().dividedBy(2));
        for (int kill = 0; pauseUntil(due); kill++) {
            EqualCluster.awaitHealthy(survivor, NODES);
            Node victim = victims.get(kill % victims.size());
            due = Instant.now().plus(settings.killInterval());
            victim.kill();
            report("killed " + victim.name());
            // Every third outage is long, so that the node misses checkpoints and expirations.
            if (kill % 3 == 1) pause(settings.killInterval().dividedBy(6));
            victim.start().awaitReady();
            EqualCluster.awaitHealthy(survivor, NODES);
            report("the cluster is healthy");
        }
    }

    private static void assertUploadedBlocksWereRead(EqualCluster cluster) throws IOException {
        double bytes = 0;
        for (Node node : cluster.nodes()) {
            bytes += node.api().metric("lynse_segment_cache_downloaded_bytes_total");
        }
        assertThat(bytes).as("bytes that queries read from the bucket").isPositive();
    }

    private void awaitExpiry(Workload workload) {
        await("expiry of " + workload)
                .atMost(settings.retention().plus(RetryingClient.TIMEOUT))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(15))
                .until(() -> {
                    workload.verify();
                    return !workload.hasOverdueData();
                });
    }

    /** Waits, and returns whether the run continues. */
    private boolean pause(Duration duration) throws InterruptedException {
        return !stop.await(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    private boolean pauseUntil(Instant time) throws InterruptedException {
        return pause(Duration.between(Instant.now(), time));
    }

    private static void report(String event) {
        System.out.println(Instant.now() + " " + event);
    }
}
