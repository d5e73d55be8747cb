package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.processes.ReplicatedGroup;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The primary of a group dies while its only replica is still being rebuilt. */
class PrimaryLostDuringRebuildE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int DIMENSION = 1024;
    // At 1 MB/s, the rebuild is still running when the primary is killed.
    private static final int ROWS = 4_000;

    private ReplicatedGroup group;
    private Node primary;
    private Node replica;
    private Map<String, ?> collection;

    @BeforeEach
    void start() throws IOException {
        var environment = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        environment.put("LYNSE_CATCH_UP_MB_PER_SEC", "1");
        group = new ReplicatedGroup("corrupt-last-replica", 2, environment).start();
        primary = group.member(0);
        replica = group.member(1);
        group.createCollection("narrow");
        collection = Map.of("database_name", "db", "collection_name", "rows");
        group.api()
                .call(
                        "/required_collection",
                        RequestBodies.merge(collection, Map.of("dim", DIMENSION)));
        group.awaitState(replica, "active");
        var body = new BinaryBodyBuilder();
        for (int row = 0; row < ROWS; row++) body.vector(new float[DIMENSION]);
        for (int row = 0; row < ROWS; row++) body.id(row);
        String query =
                "?database_name=db&collection_name=rows&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false"
                        .formatted(DIMENSION, ROWS);
        group.api().postBinary("/add_binary_ids" + query, body.bytes()).orFail("add");
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void rebuildingReplicaCanBeForcePromotedAndYieldsToIntactMember() throws IOException {
        group.awaitCommand("rebuild", Map.of("group", "sg0", "uri", replica.uri()));
        String labels = "{group=\"sg0\",node=\"" + replica.uri() + "\"}";
        double done =
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        group.api()
                                                .metric(
                                                        "lynse_replication_files_bytes_done"
                                                                + labels),
                                bytes -> bytes > 0);
        assertThat(group.api().metric("lynse_replication_files_bytes" + labels))
                .as("total bytes to fetch")
                .isGreaterThan(done);
        JsonNode progress = group.api().clusterInfo().at("/shard_groups/0/nodes/1/catch_up");
        assertThat(progress.path("phase").asString()).isEqualTo("fetching");
        assertThat(progress.path("bytes_done").asLong())
                .isBetween((long) done, progress.path("bytes_total").asLong());
        primary.kill();
        Map<String, ?> forced = Map.of("group", "sg0", "to", replica.uri());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    ApiResponse rejected = group.sendCommand("force-promote", forced);
                    assertThat(rejected.status()).as("%s", rejected).isEqualTo(400);
                    assertThat(rejected.error())
                            .contains(
                                    "accept_data_loss",
                                    "Its data is corrupt",
                                    "an operator requested a rebuild");
                });
        assertThat(group.state(replica)).isEqualTo("stale");

        group.awaitCommand(
                "force-promote", RequestBodies.merge(forced, Map.of("accept_data_loss", true)));
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> group.count(collection) == ROWS);
        Map<String, ?> more =
                Map.of("ids", List.of(ROWS), "vectors", List.of(new float[DIMENSION]));
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        group.api().post("/upsert", RequestBodies.merge(collection, more)).status()
                                == 200);

        primary.start().awaitReady();
        group.awaitState(primary, "primary");
        group.awaitState(replica, "active");
        assertThat(replica.output()).contains("installed snapshot, replacing the local data");
        assertThat(group.count(collection)).isEqualTo(ROWS + 1);
    }
}
