package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.processes.ReplicatedGroup;
import io.lynse.tests.processes.RowRouting;
import io.lynse.tests.processes.recovery.ObservedRebuild.Stage;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Repeatedly kills a lagging replica while it catches up. Each recovery path gets {@code
 * -Dlynse.catch-up.kills=N} kills (default 1), at times chosen by {@code -Dlynse.seed=S}. The
 * replica falls behind again before each kill. A kill that comes after it has caught up does not
 * count.
 */
@ParameterizedClass
@EnumSource
class KilledCatchUpE2E {

    enum RecoveryPath {
        /** The primary's log still has all entries that the replica lacks. */
        LOG("4GB"),
        /** The log was trimmed, so the replica first fetches a checkpoint. */
        FILES("0B");

        private final String retainedLog;

        RecoveryPath(String retainedLog) {
            this.retainedLog = retainedLog;
        }

        /**
         * Returns the stages of this path. Each is equally likely to be chosen, because short
         * stages need as much coverage as long ones.
         */
        private List<Stage> stages() {
            return switch (this) {
                case LOG -> List.of(Stage.LOG);
                case FILES -> List.of(Stage.FETCHING, Stage.INSTALLING, Stage.LOG);
            };
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    // The node does not respond while it installs a checkpoint.
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int DIMENSION = 1024;
    private static final int BATCH_ROWS = 500;
    // 82 MB, which exceeds a log segment (16 MiB); only complete segments are trimmed.
    private static final int BATCHES = 40;
    private static final int ROWS = BATCHES * BATCH_ROWS;
    // An estimate, because installation reports no progress.
    private static final int INSTALLING_MILLIS = 1_000;
    private static final int KILLS = Integer.getInteger("lynse.catch-up.kills", 1);
    private static final int ATTEMPTS = KILLS + KILLS / 4 + 2;
    private static final long SEED = Long.getLong("lynse.seed", System.nanoTime());

    private final RecoveryPath recoveryPath;
    private final Random random = new Random(SEED);
    private final ShardClients shards = ShardClients.overNetwork(null, Tls.NONE);
    private ReplicatedGroup group;
    private Map<String, ?> collection;
    private long[] ids;
    private int writes;
    private Lsn from = Lsn.NONE; // the replica must fetch the entries after this LSN from the log
    private Lsn end = Lsn.NONE;

    KilledCatchUpE2E(RecoveryPath recoveryPath) {
        this.recoveryPath = recoveryPath;
    }

    @BeforeEach
    void start() throws IOException {
        var environment = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        environment.put("LYNSE_LOG_FOLLOWER_BYTES", recoveryPath.retainedLog);
        // A replica that is killed after installing a checkpoint does not release its lease. The
        // primary would retain the log for two more minutes, and the next recovery would not need a
        // checkpoint.
        environment.put("LYNSE_LOG_PIN_AGE", "3s");
        environment.put("LYNSE_CATCH_UP_MB_PER_SEC", "40");
        group =
                new ReplicatedGroup(
                                "killed-catch-up-" + recoveryPath.name().toLowerCase(Locale.ROOT),
                                2,
                                environment)
                        .start();
        group.createCollection("narrow");
        collection = Map.of("database_name", "db", "collection_name", "rows");
        group.api()
                .call(
                        "/required_collection",
                        RequestBodies.merge(collection, Map.of("dim", DIMENSION)));
        RowRouting routing = RowRouting.of(group.api(), "db", "rows");
        ids =
                LongStream.iterate(0, id -> id + 1)
                        .filter(id -> routing.groupOf(id).equals("sg0"))
                        .limit(ROWS)
                        .toArray();
        group.awaitState(replica(), "active");
    }

    @AfterEach
    void stop() {
        shards.close();
        group.close();
    }

    private Node replica() {
        return group.member(1);
    }

    /**
     * Overwrites the same rows with new vectors, so that the checkpoint does not grow with the
     * number of kills.
     */
    private void write(int batches) throws IOException {
        String query =
                "?database_name=db&collection_name=rows&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false"
                        .formatted(DIMENSION, BATCH_ROWS);
        for (int batch = 0; batch < batches; batch++) {
            var body = new BinaryBodyBuilder();
            for (int row = 0; row < BATCH_ROWS; row++) {
                body.vector(vector(writes * BATCH_ROWS + row));
            }
            for (int row = 0; row < BATCH_ROWS; row++) body.id(ids[batch * BATCH_ROWS + row]);
            group.api().postBinary("/upsert_binary" + query, body.bytes()).orFail("upsert");
            writes++;
        }
        end = lastLsn();
    }

    /** Returns the last LSN of the primary's log. */
    private Lsn lastLsn() {
        return await("the primary responds")
                .atMost(TIMEOUT)
                .until(() -> report(group.member(0)), Optional::isPresent)
                .orElseThrow()
                .lastLsn();
    }

    private static float[] vector(int value) {
        var vector = new float[DIMENSION];
        Arrays.fill(vector, value);
        return vector;
    }

    /**
     * Probes a node directly. The reports in {@code /cluster_info} can be a second old, and
     * recovery takes only a few seconds.
     */
    private Optional<NodeReport> report(Node node) {
        return shards.at(node.uri()).probe(Deadline.after(PROBE_TIMEOUT))
                        instanceof ProbeOutcome.Responded(NodeReport nodeReport)
                ? Optional.of(nodeReport)
                : Optional.empty();
    }

    private ObservedRebuild progress() {
        return report(replica())
                .map(report -> ObservedRebuild.of(report, from, end))
                .orElse(ObservedRebuild.UNKNOWN);
    }

    private ObservedRebuild awaitStage(Stage target, double fraction) {
        return await("the replica reaches the recovery stage")
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(this::progress, seen -> seen.hasReached(target, fraction));
    }

    private JsonNode catchUp() throws IOException {
        return group.api()
                .clusterInfo()
                .at("/shard_groups/0/nodes")
                .valueStream()
                .filter(node -> node.path("uri").asString().equals(replica().uri()))
                .findFirst()
                .orElseThrow()
                .path("catch_up");
    }

    private void fallBehind() throws IOException {
        if (replica().isAlive()) replica().kill();
        from = lastLsn();
        write(BATCHES);
        group.api().post("/checkpoint", collection).orFail("checkpoint");
        // The checkpoint covers everything up to here.
        if (recoveryPath == RecoveryPath.FILES) from = end;
    }

    /**
     * Starts the replica and kills it during recovery. Returns whether it had not caught up yet.
     */
    private boolean killDuringRecovery() throws IOException, InterruptedException {
        Stage target = recoveryPath.stages().get(random.nextInt(recoveryPath.stages().size()));
        double fraction = random.nextDouble();
        replica().start();
        if (recoveryPath == RecoveryPath.FILES
                && target != Stage.FETCHING
                && awaitStage(Stage.FETCHING, 0).stage() != Stage.CAUGHT_UP) {
            write(BATCHES / 2); // not in the checkpoint, so these come from the log
        }
        ObservedRebuild seen = awaitStage(target, fraction);
        // Choose the time of the kill from the seed, as in the other stages. Installation reports
        // no progress, so there is no condition to wait for.
        long delayMillis =
                seen.stage() == Stage.INSTALLING ? Math.round(fraction * INSTALLING_MILLIS) : 0;
        Thread.sleep(delayMillis);
        replica().kill();
        boolean counts =
                seen.stage() != Stage.CAUGHT_UP && !group.state(replica()).equals("active");
        System.out.printf(
                "%s: killed %d ms after it was seen %s%s%n",
                recoveryPath, delayMillis, seen, counts ? "" : "; too late, does not count");
        return counts;
    }

    private void awaitActiveAndEqual() throws IOException {
        if (!replica().isAlive()) replica().start();
        group.awaitState(replica(), "active");
        await("all is applied")
                .atMost(TIMEOUT)
                .until(() ->
                        report(replica())
                                .filter(report -> report.committedLsn().compareTo(end) >= 0)
                                .isPresent());
        group.awaitSameRows(collection);
    }

    @Test
    @Tag("long")
    @Tag("repetitions")
    void replicaConvergesDespiteRepeatedKills() throws Exception {
        System.out.printf("%s: seed %d%n", recoveryPath, SEED);
        int kills = 0;
        for (int attempt = 1; kills < KILLS && attempt <= ATTEMPTS; attempt++) {
            fallBehind();
            if (killDuringRecovery()) kills++;
            // In the other attempts, the replica falls behind again from the state that the kill
            // left.
            if (attempt % 2 == 0) awaitActiveAndEqual();
        }
        System.out.printf("%s: %d of %d kills hit the recovery%n", recoveryPath, kills, KILLS);
        assertThat(kills).as("kills before it had caught up").isEqualTo(KILLS);
        awaitActiveAndEqual();
        assertThat(replica().output().contains("installed snapshot, replacing the local data"))
                .isEqualTo(recoveryPath == RecoveryPath.FILES);
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> catchUp().isNull());
        group.member(0).kill();
        group.awaitState(replica(), "primary");
        assertThat(group.count(collection)).isEqualTo(ROWS);
    }
}
