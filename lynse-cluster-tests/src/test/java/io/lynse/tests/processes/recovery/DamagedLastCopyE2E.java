package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBody;
import io.lynse.tests.processes.ReplicatedGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The primary of a group dies while its only replica is still being rebuilt. */
class DamagedLastCopyE2E {

    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final int DIMENSION = 1024;
    private static final int ROWS = 4_000; // at 1 MB/s, the rebuild is still running when the primary is killed

    private ReplicatedGroup group;
    private Node primary;
    private Node replica;
    private Map<String, ?> collection;

    @BeforeEach
    void start() throws IOException {
        var environment = new HashMap<>(Node.SHORT_LIVED);
        environment.put("LYNSE_CATCH_UP_MB_PER_SEC", "1");
        group = new ReplicatedGroup("damaged-last-copy", 2, environment).start();
        primary = group.member(0);
        replica = group.member(1);
        group.collection("narrow");
        collection = Map.of("database_name", "db", "collection_name", "rows");
        group.api().call("/required_collection", RequestBodies.merge(collection, Map.of("dim", DIMENSION)));
        group.awaitState(replica, "active");
        var body = new BinaryBody();
        for (int row = 0; row < ROWS; row++) body.vector(new float[DIMENSION]);
        for (int row = 0; row < ROWS; row++) body.id(row);
        String query = "?database_name=db&collection_name=rows&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false".formatted(DIMENSION, ROWS);
        group.api().postBinary("/add_binary_ids" + query, body.bytes()).orFail("add");
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Tag("long")
    @Test
    void leadsForWhomAcceptsItAndGivesWayToAWholeOne() throws IOException {
        group.done("rebuild", Map.of("group", "sg0", "uri", replica.uri()));
        String labels = "{group=\"sg0\",node=\"" + replica.uri() + "\"}";
        double done = await().atMost(PATIENCE).until(() -> group.api().metric("lynse_replication_files_bytes_done" + labels), bytes -> bytes > 0);
        assertThat(group.api().metric("lynse_replication_files_bytes" + labels)).as("total bytes to fetch").isGreaterThan(done);
        JsonNode progress = group.api().clusterInfo().at("/shard_groups/0/nodes/1/catch_up");
        assertThat(progress.path("phase").asString()).isEqualTo("fetching");
        assertThat(progress.path("bytes_done").asLong()).isBetween((long) done, progress.path("bytes_total").asLong());
        primary.kill();
        Map<String, ?> forced = Map.of("group", "sg0", "to", replica.uri());
        await().atMost(PATIENCE).untilAsserted(() -> {
            ApiResponse refused = group.operate("force-promote", forced);
            assertThat(refused.status()).as("%s", refused).isEqualTo(400);
            assertThat(refused.error()).contains("accept_data_loss", "Its copy is damaged", "an operator has it rebuilt");
        });
        assertThat(group.state(replica)).isEqualTo("stale");

        group.done("force-promote", RequestBodies.merge(forced, Map.of("accept_data_loss", true)));
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> group.count(collection) == ROWS);
        Map<String, ?> more = Map.of("ids", List.of(ROWS), "vectors", List.of(new float[DIMENSION]));
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> group.api().post("/upsert", RequestBodies.merge(collection, more)).status() == 200);

        primary.start().awaitReady();
        group.awaitState(primary, "primary");
        group.awaitState(replica, "active");
        assertThat(replica.output()).contains("copy replaced by fetched files");
        assertThat(group.count(collection)).isEqualTo(ROWS + 1);
    }
}
