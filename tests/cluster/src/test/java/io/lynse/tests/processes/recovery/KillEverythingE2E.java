package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.row.RowId;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;
import io.lynse.tests.processes.Ingest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Kills all processes during an ingest over several connections, and restarts them on the same
 * directories. The kill points share one cluster, so each also verifies the data of the earlier
 * ones.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KillEverythingE2E {

    private static final String DATABASE = "crash";
    private static final String COLLECTION = "rows";
    private static final Map<String, Object> NAME =
            Map.of("database_name", DATABASE, "collection_name", COLLECTION);
    private static final int ALL_ROWS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /**
     * How long a request waits for an unavailable group. The test waits for its clients before it
     * restarts the nodes.
     */
    private static final String REQUEST_TIMEOUT_SECONDS = "10";

    enum KillPoint {
        /**
         * Right after the first acknowledgement, when the collection has only just been created.
         */
        EARLY,
        /** With a few thousand rows in the log. */
        MIDDLE,
        /** While a checkpoint is writing files, which the restart must either use or ignore. */
        DURING_A_CHECKPOINT,
        /**
         * Three kills in a row: during the ingest, before the restart has replayed the log, and
         * just after the replay.
         */
        WHILE_RECOVERING,
        /** Only the shard nodes. The coordinator survives and must reconnect to them. */
        SHARDS_ONLY,
        /** Only the coordinator. The shard nodes have writes whose responses it never received. */
        COORDINATOR_ONLY
    }

    private final Ledger ledger = new Ledger();
    private Cluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster =
                Cluster.builder("kill-everything")
                        .singleNodeGroups(2)
                        .coordinatorFlags(
                                "--max-top-k",
                                "0",
                                "--request-timeout-secs",
                                REQUEST_TIMEOUT_SECONDS)
                        .build()
                        .start()
                        .awaitServing();
        cluster.api().callWithRetry("/create_database", Map.of("database_name", DATABASE));
        cluster.api()
                .callWithRetry(
                        "/required_collection",
                        Map.of(
                                "database_name",
                                DATABASE,
                                "collection_name",
                                COLLECTION,
                                "dim",
                                Version.DIMENSION));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /**
     * Runs only in the long tier, because the engine's crash tests and the fault runs also cover
     * these points.
     */
    @ParameterizedTest
    @EnumSource(names = "DURING_A_CHECKPOINT", mode = EnumSource.Mode.EXCLUDE)
    @Tag("long")
    @Tag("repetitions")
    void acknowledgedRowsSurviveOtherKillPoints(KillPoint point) throws IOException {
        acknowledgedRowsSurvive(point);
    }

    @ParameterizedTest
    @EnumSource(names = "DURING_A_CHECKPOINT")
    void acknowledgedRowsSurvive(KillPoint point) throws IOException {
        long seed = new Random().nextLong();
        System.out.printf("kill point %s, seed %d%n", point, seed);
        var random = new Random(seed);
        List<Node> victims = victims(point, random);
        long before = epoch(1);

        Ingest ingest =
                Ingest.start(cluster.api(), DATABASE, COLLECTION, ledger, point.ordinal(), seed);
        SchemaChurn churn = SchemaChurn.start(cluster.api(), DATABASE, point.ordinal());
        try (ingest;
                churn) {
            awaitKillPoint(point, random);
            cluster.killAll(victims);
        }
        restart(point, victims);
        // A restarted primary always gets a new epoch. With several restarts in a row, the number
        // of promotions is not predictable.
        long restarts = victims.contains(cluster.primary(1)) ? 1 : 0;
        if (point != KillPoint.WHILE_RECOVERING) {
            assertThat(epoch(1)).as("primary epoch").isEqualTo(before + restarts);
        }

        List<ObservedRow> found = readAll();
        System.out.printf(
                "%d rows acknowledged, %d found, %d requests failed%n",
                ledger.acknowledgedRows(), found.size(), ingest.failures().size());
        assertThat(ledger.problems(found)).as("violated guarantees, seed " + seed).isEmpty();
        assertThat(ingest.failures())
                .as("responses during the failure")
                .allMatch(KillEverythingE2E::isExplicit);
        assertThat(churn.problems()).as("collections, seed " + seed).isEmpty();
        ledger.resolveInDoubt(found);
        assertWritesAreServedAgain(point);
    }

    /**
     * The group continues in a new epoch, because a restarted primary never resumes its old one.
     */
    @Test
    void restartedPrimaryIsPromotedInANewEpoch() throws IOException {
        long other = epoch(0);
        long before = epoch(1);
        int run = KillPoint.values().length;
        Ingest ingest =
                Ingest.start(
                        cluster.api(), DATABASE, COLLECTION, ledger, run, new Random().nextLong());
        try (ingest) {
            awaitMoreRows(200);
            cluster.primary(1).kill();
            cluster.primary(1).start();
            await().atMost(TIMEOUT).until(() -> epoch(1) > before);
            awaitMoreRows(1_000);
        }

        assertThat(epoch(1)).isEqualTo(before + 1);
        assertThat(epoch(0)).as("epoch of the unaffected group").isEqualTo(other);
        assertThat(ingest.failures())
                .allMatch(failure -> failure.status() != 0 && isExplicit(failure));
        List<ObservedRow> found = readAll();
        assertThat(ledger.problems(found)).isEmpty();
        ledger.resolveInDoubt(found);
    }

    /**
     * Returns whether a failure is explicit: a rejection with a reason, unavailability, a partial
     * write or an unknown outcome. No response is also allowed, because the coordinator may be
     * dead.
     */
    private static boolean isExplicit(Ingest.Failure failure) {
        return switch (failure.status()) {
            case 0, 503, 504 -> true;
            case 400 -> failure.text().contains("already exists");
            case 409 -> failure.text().contains("partial_write");
            default -> false;
        };
    }

    private long epoch(int group) throws IOException {
        return cluster.api()
                .get("/cluster_info")
                .orFail("/cluster_info")
                .params()
                .at("/shard_groups/" + group + "/primary_epoch")
                .longValue();
    }

    private List<Node> victims(KillPoint point, Random random) {
        var victims =
                new ArrayList<>(
                        switch (point) {
                            case SHARDS_ONLY -> List.of(cluster.primary(0), cluster.primary(1));
                            case COORDINATOR_ONLY -> List.of(cluster.coordinator());
                            default -> cluster.nodes();
                        });
        Collections.shuffle(victims, random);
        return victims;
    }

    private void awaitKillPoint(KillPoint point, Random random) {
        awaitMoreRows(point == KillPoint.EARLY ? 1 : random.nextInt(800, 2_500));
        if (point == KillPoint.DURING_A_CHECKPOINT) awaitCheckpointInProgress(random.nextInt(1, 4));
    }

    private void awaitMoreRows(int more) {
        long target = ledger.acknowledgedRows() + more;
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> ledger.acknowledgedRows() >= target);
    }

    /**
     * Returns while a checkpoint is in progress, after {@code finishedBefore} others have
     * completed.
     */
    private void awaitCheckpointInProgress(int finishedBefore) {
        var started = new AtomicInteger();
        Thread.ofPlatform()
                .name("checkpoints")
                .daemon()
                .start(() -> {
                    try {
                        started.incrementAndGet();
                        while (started.get() <= finishedBefore + 1) {
                            if (cluster.api().post("/checkpoint", NAME).status() == 200) {
                                started.incrementAndGet();
                            }
                        }
                    } catch (IOException killed) {
                        // Expected, because the test kills the processes.
                    }
                });
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> started.get() > finishedBefore);
    }

    private void restart(KillPoint point, List<Node> victims) throws IOException {
        for (Node node : victims) node.start();
        if (point == KillPoint.WHILE_RECOVERING) {
            killAgainOnceItPrints("Starting", victims);
            killAgainOnceItPrints("engine opened", victims);
        }
        cluster.awaitServing();
    }

    /**
     * Waits until the first shard node prints a line during its restart, then kills and restarts
     * the victims again.
     */
    private void killAgainOnceItPrints(String line, List<Node> victims) throws IOException {
        Node shard = cluster.primary(0);
        int printed = shard.output().length();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> shard.output().indexOf(line, printed) >= 0);
        cluster.killAll(victims);
        for (Node node : victims) node.start();
    }

    private List<ObservedRow> readAll() {
        JsonNode triple =
                read(
                                "/head",
                                Map.of(
                                        "database_name",
                                        DATABASE,
                                        "collection_name",
                                        COLLECTION,
                                        "n",
                                        ALL_ROWS))
                        .get("head");
        JsonNode deleted = read("/list_deleted_ids", NAME).get("ids");
        return ObservedRow.of(triple, deleted);
    }

    /** Reads, and retries while a group is unavailable or times out. */
    private JsonNode read(String path, Map<String, ?> body) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> cluster.api().post(path, body),
                        response -> response.status() != 503 && response.status() != 504)
                .orFail(path)
                .params();
    }

    private void assertWritesAreServedAgain(KillPoint point) throws IOException {
        for (int i = 0; i < 10; i++) { // enough ids to reach both groups
            Version row = Version.first(RowId.of("after-" + point + "-" + i));
            ApiResponse response =
                    cluster.api()
                            .post(
                                    "/add",
                                    Map.of(
                                            "database_name",
                                            DATABASE,
                                            "collection_name",
                                            COLLECTION,
                                            "ids",
                                            List.of(row.id().toString()),
                                            "vectors",
                                            List.of(row.vector()),
                                            "fields",
                                            List.of(row.fields())));
            assertThat(response.status()).as("%s", response).isEqualTo(200);
            ledger.acknowledged(row);
        }
    }
}
