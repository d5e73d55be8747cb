package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.growth.ReshardingDebugger.Point;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tests.upgrade.ContinuousLoad;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Widens a collection of a {@code cluster.json} layout onto an added group, under load. The
 * coordinator and the commands are real processes.
 */
class AddedGroupReshardingIT {
    /** Each of two groups gets more than the 2,048 rows that a graph needs. */
    private static final int ROWS = 4_600;

    private static final long BLOBS_ID_OFFSET = 1L << 62;

    private final Path directory = Repository.freshDirectory("added-group-resharding");
    private final ReshardingDebugger debugger = new ReshardingDebugger();
    private final List<Integer> ports = FreePorts.find(2);
    private final Node coordinator =
            Node.coordinator(ports.getFirst(), directory, "--qdrant-http-port=" + ports.getLast())
                    .withVariables(Map.of("LYNSE_JAVA_OPTS", debugger.javaOptions()));
    private final Items items =
            new Items(List.of(coordinator.api()), List.of(Api.at(ports.getLast())));
    private final ReshardCommand reshard = new ReshardCommand(directory, coordinator, items);
    private final ShardNodes nodes = new ShardNodes(directory, 2);

    AddedGroupReshardingIT() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        coordinator.close();
        debugger.close();
        nodes.close();
    }

    @Test
    void aCancelChangesNothingAndTheNextAttemptWidensTheCollection() throws IOException {
        ClusterJson.write(directory, nodes.uris().subList(0, 1));
        coordinator.start().awaitReady();
        var fixed = new FixedContent(items, ROWS);
        var changing = new ChangingContent(items, fixed);
        items.nativeApi()
                .post(
                        "/cluster/add-group",
                        Map.of("name", "sg1", "primary", nodes.uris().getLast()));

        try (ContinuousLoad load = changing.startLoad()) {
            load.awaitProgress();
            cancelWhileSealed();
            load.awaitProgress();
            fixed.assertUnchanged(items);

            debugger.runTo(Point.BEFORE_SEAL);
            try (LynseProcess command = reshard.start("--shards", "2")) {
                debugger.awaitSuspended();
                // The target receives these writes only under the seal.
                load.awaitProgress();
                command.assertAlive();
                debugger.release();
                assertThat(command.awaitExit()).as(command::output).isZero();
            }
            assertThat(items.groups()).containsExactlyInAnyOrder("sg0", "sg1");
            JsonNode description = items.qdrant("GET", "/collections/" + Items.NAME, Map.of());
            assertThat(description.requiredAt("/config/params/shard_number").asInt()).isEqualTo(2);
            assertThat(Items.linkedRows(new Api(nodes.uris().getLast(), "")))
                    .as("rows in the new group's graph")
                    .isGreaterThan(2048);
            load.awaitProgress();

            assertThat(storedGenerations(0)).hasSize(2);
            reshard.run("--finish");
            reshard.awaitEnd();
            awaitStoredGenerations(1, 1);
            load.awaitProgress();
        }
        changing.assertStored();
        fixed.assertUnchanged(items);
        fixed.assertDeletedRowsAreRestorable(items);
    }

    private void cancelWhileSealed() throws IOException {
        JsonNode before = routing();
        debugger.runTo(Point.SEALED);
        reshard.run("--shards", "2", "--detach");
        debugger.awaitSuspended();
        awaitStoredGenerations(2, 1);

        try (LynseProcess cancel = reshard.start("--cancel")) {
            await().atMost(ReshardCommand.TIMEOUT)
                    .until(() -> reshard.state().path("stage").asString("").equals("cancelling"));
            debugger.release();
            assertThat(cancel.awaitExit()).as(cancel::output).isZero();
        }
        reshard.awaitEnd();
        awaitStoredGenerations(1, 0);
        assertThat(routing()).isEqualTo(before);
    }

    /** Returns the collection's metadata, with its id and its bucket table. */
    private JsonNode routing() {
        JsonNode collection =
                items.get("/cluster_info")
                        .requiredAt("/params/collections")
                        .required(Items.DATABASE + "/" + Items.NAME);
        return ((ObjectNode) collection).without("next_id");
    }

    private void awaitStoredGenerations(int onFirstNode, int onSecondNode) {
        await().atMost(ReshardCommand.TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(storedGenerations(0)).hasSize(onFirstNode);
                    assertThat(storedGenerations(1)).hasSize(onSecondNode);
                });
    }

    /** Returns the ids of the generations whose rows or blobs have a directory on a node. */
    private List<Long> storedGenerations(int node) throws IOException {
        Path collections = nodes.directory(node).resolve("collections");
        if (!Files.exists(collections)) return List.of();
        try (Stream<Path> directories = Files.list(collections)) {
            return directories
                    .map(path ->
                            Long.parseLong(String.valueOf(path.getFileName())) % BLOBS_ID_OFFSET)
                    .distinct()
                    .toList();
        }
    }
}
