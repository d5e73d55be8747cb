package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.tests.growth.ReshardingDebugger.Point;
import io.lynse.tests.upgrade.ContinuousLoad;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;

/** Grows one equal node to five under load, and widens its collection while nodes are killed. */
class GrowthE2E {
    private static final Duration TIMEOUT = ReshardCommand.TIMEOUT;
    private static final int NODES = 5;
    private static final int MEMBERS = 3;

    /** Each of five groups gets more than the 2,048 rows that a graph needs. */
    private static final int ROWS = 11_500;

    private final ReshardingDebugger debugger = new ReshardingDebugger();
    private final EqualCluster cluster = new EqualCluster("growth", 1, NODES);
    private final List<Integer> qdrantPorts = FreePorts.find(NODES);
    private final Items items;
    private final ReshardCommand reshard;

    GrowthE2E() throws IOException {
        for (int i = 0; i < NODES; i++) {
            if (i > 0) cluster.addNode();
            cluster.withEnvironment(
                    i,
                    Map.of(
                            "LYNSE_JAVA_OPTS",
                            debugger.javaOptions(),
                            "LYNSE_QDRANT_HTTP_PORT",
                            qdrantPorts.get(i).toString()));
        }
        items =
                new Items(
                        cluster.nodes().stream().map(Node::api).toList(),
                        qdrantPorts.stream().map(Api::at).toList());
        reshard = new ReshardCommand(cluster.directory(), cluster.node(0), items);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        debugger.close();
    }

    @Test
    void aCollectionWidensFromOneNodeToFiveWhileNodesAreKilled() throws IOException {
        EqualCluster.awaitHealthy(cluster.node(0).start().awaitReady(), 1);
        var fixed = new FixedContent(firstNodeOnly(), ROWS);
        assertThat(items.groups()).hasSize(1);
        var changing = new ChangingContent(items, fixed);

        try (ContinuousLoad load = changing.startLoad()) {
            load.awaitProgress();
            grow();
            load.awaitProgress();
            widenWithKills(load);
            fixed.assertUnchanged(items);
            reshard.run("--finish");
            reshard.awaitEnd();
            load.awaitProgress();
        }
        assertWhole(fixed, changing, NODES);
        awaitGraphsOnAllMembers(fixed.indexedRowCount());

        try (ContinuousLoad load = changing.startLoad()) {
            reshardWithoutKills(load, changing, 4);
        }
        assertWhole(fixed, changing, 4);
    }

    /** Spares the many requests of the setup their retries on the nodes that have not started. */
    private Items firstNodeOnly() {
        return new Items(List.of(cluster.node(0).api()), List.of(Api.at(qdrantPorts.getFirst())));
    }

    private void grow() throws IOException {
        for (int i = 1; i < NODES; i++) {
            log("starting " + cluster.node(i).name());
            cluster.node(i).start().awaitReady();
        }
        awaitRedundancy();
    }

    private void widenWithKills(ContinuousLoad load) throws IOException {
        String source = items.groups().getFirst();
        debugger.runTo(Point.PARTLY_COPIED);
        reshard.run("--shards", Integer.toString(NODES), "--detach");
        debugger.awaitSuspended();
        load.awaitProgress();
        kill("the source's primary during the copy", primaryThatDoesNotLead(source), Point.COPIED);

        load.awaitProgress();
        String target =
                groups().stream()
                        .map(group -> group.required("name").asString())
                        .filter(name -> !name.equals(source))
                        .findFirst()
                        .orElseThrow();
        kill(
                "a target's primary before its index is built",
                primaryThatDoesNotLead(target),
                Point.BEFORE_SEAL);

        load.awaitProgress();
        debugger.runTo(Point.SEALED);
        debugger.awaitSuspended();
        kill("the leader while the source is sealed", leader(), Point.BEFORE_SEAL);

        // Writes succeed only if the new leader has opened the source again.
        load.awaitProgress();
        debugger.runTo(Point.RETIRED);
        debugger.awaitSuspended();
        kill("the leader directly before the switch", leader(), Point.SWITCHED);

        load.awaitProgress();
        debugger.release();
        reshard.awaitGracePeriod();
    }

    /**
     * Kills a node while the resharding is suspended, resumes the resharding, and restarts the
     * node.
     */
    private void kill(String role, Node node, Point next) throws IOException {
        reshard.assertNotSwitched();
        log("killing %s, %s".formatted(node.name(), role));
        node.kill();
        debugger.runTo(next);
        // Waiting first makes the other nodes take over, instead of the restarted one.
        debugger.awaitSuspended();
        log("the resharding has reached " + next);
        node.start().awaitReady();
        awaitRedundancy();
    }

    private void reshardWithoutKills(ContinuousLoad load, ChangingContent changing, int shards)
            throws IOException {
        debugger.runTo(Point.COPIED);
        reshard.run("--shards", Integer.toString(shards), "--detach");
        debugger.awaitSuspended();
        changing.takeLongestWrite();
        debugger.release();
        reshard.awaitGracePeriod();
        load.awaitProgress();
        log(
                "longest write around an undisturbed switch: %d ms"
                        .formatted(changing.takeLongestWrite().toMillis()));
    }

    private void assertWhole(FixedContent fixed, ChangingContent changing, int shards) {
        assertThat(items.groups()).hasSize(shards);
        changing.assertStored();
        fixed.assertUnchanged(items);
        fixed.assertDeletedRowsAreRestorable(items);
    }

    private void awaitGraphsOnAllMembers(int rows) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    long linked = 0;
                    for (Node node : cluster.nodes()) linked += Items.linkedRows(node.api());
                    assertThat(linked)
                            .as("rows in the graphs")
                            .isGreaterThanOrEqualTo((long) MEMBERS * rows);
                });
    }

    /** Waits until any one node can fail. */
    private void awaitRedundancy() {
        for (Node node : cluster.nodes()) EqualCluster.awaitHealthy(node, NODES);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(groups())
                            .allSatisfy(group ->
                                    assertThat(
                                                    group.required("replicas")
                                                            .findValuesAsString("state"))
                                            .containsExactly("active", "active"));
                    assertThat(
                                    items.get("/coordinator_status")
                                            .at("/params/metadata/healthy_owners")
                                            .asInt())
                            .isEqualTo(NODES);
                });
        log("all nodes are healthy");
    }

    private List<JsonNode> groups() {
        return items.get("/cluster_info?tables=false")
                .requiredAt("/params/shard_groups")
                .valueStream()
                .toList();
    }

    private Node leader() {
        return nodeAt(
                items.get("/coordinator_status")
                        .requiredAt("/params/leader/leader_uri")
                        .asString());
    }

    /**
     * Moves the primary away from the leader if necessary, so that the same run meets the failure.
     */
    private Node primaryThatDoesNotLead(String group) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> {
                            Node leader = leader();
                            if (primary(group) == leader)
                                leader.api().post("/cluster/switchover", Map.of("group", group));
                            return primary(group);
                        },
                        primary -> primary != leader());
    }

    private Node primary(String group) {
        String uri =
                groups().stream()
                        .filter(each -> each.required("name").asString().equals(group))
                        .findFirst()
                        .orElseThrow()
                        .required("primary")
                        .asString();
        return nodeAt(uri);
    }

    /** Returns the node of an address with its HTTP port or its cluster port. */
    private Node nodeAt(String uri) {
        int port = URI.create(uri).getPort();
        return cluster.nodes().stream()
                .filter(node ->
                        port == node.port() || port == EqualCluster.clusterPort(node.port()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no node has the address " + uri));
    }

    private static void log(String message) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + message);
    }
}
