package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.ProbeOutcome;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.http.tls.Tls;
import io.lynse.model.Deadline;
import io.lynse.model.Lsn;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBody;
import io.lynse.tests.processes.GroupRows;
import io.lynse.tests.processes.ReplicatedGroup;
import io.lynse.tests.processes.recovery.WayBack.Stage;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/**
 * A replica that was away, and is killed again and again while it takes what it missed: on either path {@code -Dlynse.catch-up.kills=N} times (1), at
 * moments that {@code -Dlynse.seed=S} chooses. It falls behind anew before each kill, and one that comes when it has caught up does not count.
 */
@ParameterizedClass
@EnumSource
class KilledCatchUpE2E {

    enum Way {
        /** The log reaches back to what the replica has. */
        LOG("4GB"),
        /** It was away for longer than the log is kept, and takes its primary's files first. */
        FILES("0B");

        private final String keptLog;

        Way(String keptLog) {
            this.keptLog = keptLog;
        }

        /** Each is as likely to be hit: the short ones are no safer. */
        private List<Stage> stages() {
            return switch (this) {
                case LOG -> List.of(Stage.LOG);
                case FILES -> List.of(Stage.FETCHING, Stage.INSTALLING, Stage.LOG);
            };
        }
    }

    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final Duration ANSWER_MAX = Duration.ofMillis(500); // it says nothing while it installs files
    private static final Duration LOOK_EVERY = Duration.ofMillis(20);
    private static final int DIMENSION = 1024;
    private static final int ROWS_AT_ONCE = 500;
    private static final int BATCHES = 40; // 82 MB: more than a segment of the log (16 MiB), because only whole ones are let go
    private static final int ROWS = BATCHES * ROWS_AT_ONCE;
    private static final int INSTALLING_MILLIS = 1_000; // about; nothing tells how far that is
    private static final int KILLS = Integer.getInteger("lynse.catch-up.kills", 1);
    private static final int ATTEMPTS = KILLS + KILLS / 4 + 2;
    private static final long SEED = Long.getLong("lynse.seed", System.nanoTime());

    private final Way way;
    private final Random random = new Random(SEED);
    private final ShardClients shards = ShardClients.overNetwork(null, Tls.NONE);
    private ReplicatedGroup group;
    private Map<String, ?> collection;
    private long[] ids;
    private int writes;
    private Lsn from = Lsn.NONE; // what comes behind it is to be taken from the log
    private Lsn end = Lsn.NONE;

    KilledCatchUpE2E(Way way) {
        this.way = way;
    }

    @BeforeEach
    void start() throws IOException {
        var environment = new HashMap<>(Node.SHORT_LIVED);
        environment.put("LYNSE_LOG_FOLLOWER_BYTES", way.keptLog);
        // A replica that is killed after it has installed files does not release them. Its primary would keep the log behind them for two minutes more, and
        // the next time the log would do.
        environment.put("LYNSE_LOG_PIN_AGE", "3s");
        environment.put("LYNSE_CATCH_UP_MB_PER_SEC", "40");
        group = new ReplicatedGroup("killed-catch-up-" + way.name().toLowerCase(Locale.ROOT), 2, environment).start();
        group.collection("narrow");
        collection = Map.of("database_name", "db", "collection_name", "rows");
        group.api().call("/required_collection", RequestBodies.merge(collection, Map.of("dim", DIMENSION)));
        GroupRows keepers = GroupRows.of(group.api(), "db", "rows");
        ids = LongStream.iterate(0, id -> id + 1).filter(id -> keepers.groupOf(id).equals("sg0")).limit(ROWS).toArray();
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

    /** The same rows get other vectors each time: what is to be copied does not grow with the kills. */
    private void write(int batches) throws IOException {
        String query = "?database_name=db&collection_name=rows&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false".formatted(DIMENSION, ROWS_AT_ONCE);
        for (int batch = 0; batch < batches; batch++) {
            var body = new BinaryBody();
            for (int row = 0; row < ROWS_AT_ONCE; row++) body.vector(vector(writes * ROWS_AT_ONCE + row));
            for (int row = 0; row < ROWS_AT_ONCE; row++) body.id(ids[batch * ROWS_AT_ONCE + row]);
            group.api().postBinary("/upsert_binary" + query, body.bytes()).orFail("upsert");
            writes++;
        }
        end = lastLsn();
    }

    /** Of the primary's log. */
    private Lsn lastLsn() {
        return await("the primary answers").atMost(PATIENCE).until(() -> report(group.member(0)), Optional::isPresent).orElseThrow().lastLsn();
    }

    private static float[] vector(int value) {
        var vector = new float[DIMENSION];
        Arrays.fill(vector, value);
        return vector;
    }

    /** By the probe whose answers {@code /cluster_info} shows: there they are up to a second old, and the way back takes few. */
    private Optional<NodeReport> report(Node node) {
        return shards.at(node.uri()).probe(Deadline.after(ANSWER_MAX)) instanceof ProbeOutcome.Answered(NodeReport report) ? Optional.of(report) : Optional.empty();
    }

    private WayBack look() {
        return report(replica()).map(report -> WayBack.of(report, from, end)).orElse(WayBack.UNSEEN);
    }

    private WayBack awaitStage(Stage aim, double share) {
        return await("the replica is on its way back").atMost(PATIENCE).pollInterval(LOOK_EVERY).until(this::look, seen -> seen.hasReached(aim, share));
    }

    private JsonNode catchUp() throws IOException {
        return group.api().clusterInfo().at("/shard_groups/0/nodes").valueStream()
                .filter(node -> node.path("uri").asString().equals(replica().uri())).findFirst().orElseThrow().path("catch_up");
    }

    private void fallBehind() throws IOException {
        if (replica().isAlive()) replica().kill();
        from = lastLsn();
        write(BATCHES);
        group.api().post("/checkpoint", collection).orFail("checkpoint");
        if (way == Way.FILES) from = end; // so much is in the files
    }

    /** @return whether it had not caught up yet */
    private boolean killOnTheWay() throws IOException, InterruptedException {
        Stage aim = way.stages().get(random.nextInt(way.stages().size()));
        double share = random.nextDouble();
        replica().start();
        if (way == Way.FILES && aim != Stage.FETCHING && awaitStage(Stage.FETCHING, 0).stage() != Stage.LEVEL) {
            write(BATCHES / 2); // the files lack that: it comes by the log
        }
        WayBack seen = awaitStage(aim, share);
        // The kill's moment, chosen by the seed as the shares of the other stages are. Nothing is expected of that time, so there is no condition to wait for.
        long later = seen.stage() == Stage.INSTALLING ? Math.round(share * INSTALLING_MILLIS) : 0;
        Thread.sleep(later);
        replica().kill();
        boolean counts = seen.stage() != Stage.LEVEL && !group.state(replica()).equals("active");
        System.out.printf("%s: killed %d ms after it was seen %s%s%n", way, later, seen, counts ? "" : "; too late, does not count");
        return counts;
    }

    private void awaitActiveAndEqual() throws IOException {
        if (!replica().isAlive()) replica().start();
        group.awaitState(replica(), "active");
        await("all is applied").atMost(PATIENCE).until(() -> report(replica()).filter(report -> report.committedLsn().compareTo(end) >= 0).isPresent());
        group.awaitSameRows(collection);
    }

    @Tag("long")
    @Test
    void isActiveAndEqualHoweverOftenItIsKilled() throws Exception {
        System.out.printf("%s: seed %d%n", way, SEED);
        int kills = 0;
        for (int attempt = 1; kills < KILLS && attempt <= ATTEMPTS; attempt++) {
            fallBehind();
            if (killOnTheWay()) kills++;
            // The other times it falls behind again with what the kill has left of its copy.
            if (attempt % 2 == 0) awaitActiveAndEqual();
        }
        System.out.printf("%s: %d of %d kills came on the way%n", way, kills, KILLS);
        assertThat(kills).as("kills before it had caught up").isEqualTo(KILLS);
        awaitActiveAndEqual();
        assertThat(replica().output().contains("copy replaced by fetched files")).isEqualTo(way == Way.FILES);
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> catchUp().isNull());
        group.member(0).kill();
        group.awaitState(replica(), "primary");
        assertThat(group.count(collection)).isEqualTo(ROWS);
    }
}
