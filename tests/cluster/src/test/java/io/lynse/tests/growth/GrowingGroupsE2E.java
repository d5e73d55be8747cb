package io.lynse.tests.growth;

import static io.lynse.tests.growth.RetryingWriters.ITEMS;
import static io.lynse.tests.growth.RetryingWriters.KEYED;
import static io.lynse.tests.growth.RetryingWriters.PUSHED;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.backup.BackupClient;
import io.lynse.tests.streams.NumberedEvents;
import io.lynse.tests.streams.NumberedTail;
import io.lynse.tests.upgrade.ContinuousLoad;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Runs clusters without {@code cluster.groups}, whose shard groups follow their nodes. */
class GrowingGroupsE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern STORED_EVENTS =
            Pattern.compile("lynse_stream_events\\{[^}]*group=\"(\\w+)\"[^}]*} [1-9]");

    @Test
    void oneNodeGrowsToFiveUnderLoadWhileNodesAreKilled() throws Exception {
        String store = Repository.freshDirectory("growing-groups-store").toString();
        RetryingWriters.Content before;
        RetryingWriters.Content after;
        try (var cluster = oneNode("growing-groups", store, Map.of())) {
            for (int i = 1; i < 5; i++) cluster.addNode();
            Node first = cluster.node(0);
            EqualCluster.awaitHealthy(first.start().awaitReady(), 1);
            assertThat(groups(first)).hasSize(1);
            List<Node> nodes = cluster.nodes();
            var writers =
                    new RetryingWriters(
                            () -> nodes.stream().filter(Node::isAlive).map(Node::api).toList());
            try (var keyed = new NumberedTail(new NumberedEvents(first.api(), KEYED));
                    var pushed = new NumberedTail(new NumberedEvents(first.api(), PUSHED))) {
                try (ContinuousLoad load = writers.start()) {
                    load.awaitProgress();
                }
                before = backUp(first, "before", writers);

                try (ContinuousLoad load = writers.start()) {
                    growToThree(cluster, load);
                    writers.advanceClock();
                    load.awaitProgress();
                    growToFive(cluster, load);
                    writers.advanceClock();
                    load.awaitProgress();
                }
                writers.repeatAll();
                after = backUp(first, "after", writers);
                assertDelivered(keyed, writers.acknowledged(KEYED));
                assertDelivered(pushed, writers.acknowledged(PUSHED));
            }
            for (Node node : nodes) after.assertStoredIn(node.api());
            assertThat(groupsWithEvents(nodes)).containsExactly("g00", "g01", "g02", "g03", "g04");
        }
        assertRestores(store, "before", before, 1);
        assertRestores(store, "after", after, 5);
    }

    /** The node of the second group is killed as soon as that group exists. */
    private static void growToThree(EqualCluster cluster, ContinuousLoad load) throws IOException {
        Node first = cluster.node(0);
        cluster.node(1).start();
        awaitGroups(first, 2);
        cluster.node(1).kill();
        cluster.node(2).start();
        cluster.node(1).start();
        awaitBalance(first, 3);
        load.awaitProgress();
    }

    /** The fourth group loses its node while it forms. The third node misses the fifth group. */
    private static void growToFive(EqualCluster cluster, ContinuousLoad load) throws Exception {
        Node first = cluster.node(0);
        cluster.node(3).start();
        awaitGroups(first, 4);
        cluster.node(3).kill();
        awaitConfirmed(first, 4);
        load.awaitProgress();
        cluster.node(3).start().awaitReady();
        awaitBalance(first, 4);

        cluster.node(4).start();
        awaitGroups(first, 5);
        Node outdated = cluster.node(2);
        outdated.pause();
        awaitConfirmed(first, 5);
        long events = pushToAllGroups(first.api());
        // The request waits in the socket, so it can run before the node has the new metadata.
        var count = new FutureTask<>(new NumberedEvents(outdated.api(), "late")::count);
        Thread.startVirtualThread(count);
        outdated.resume();
        assertThat(count.get()).isEqualTo(events);

        cluster.node(1).kill();
        load.awaitProgress();
        cluster.node(1).start();
        awaitBalance(first, 5);
    }

    @Test
    void aCollectionGetsUpToTwelveShardsOnANewCluster() throws IOException {
        try (var cluster = new EqualCluster("requested-groups", 3, EqualCluster.GROWING).start()) {
            Node node = cluster.node(1);
            Api api = node.api();
            awaitBalance(node, 3);
            api.callWithRetry("/create_database", Map.of("database_name", "shop"));
            api.callWithRetry("/required_collection", RequestBodies.merge(ITEMS, Map.of("dim", 2)));
            api.call("/upsert", rows("items"));

            assertThat(api.post("/required_collection", wide(13)).status()).isEqualTo(400);
            api.call(
                    "/cluster/reshard",
                    RequestBodies.merge(ITEMS, Map.of("shards", 12, "dry_run", true)));
            assertThat(groups(node)).hasSize(3);

            api.call("/cluster/reshard", RequestBodies.merge(ITEMS, Map.of("shards", 4)));
            assertThat(groups(node)).hasSize(4);
            api.call("/required_collection", wide(12));
            api.call("/upsert", rows("wide"));

            assertThat(groups(node)).hasSize(12);
            for (String name : List.of("items", "wide")) {
                var collection = Map.of("database_name", "shop", "collection_name", name);
                assertThat(api.call("/collection_shape", collection).at("/shape/0").asLong())
                        .isEqualTo(200);
            }
            EqualCluster.awaitHealthy(node, 3);
        }
    }

    private static Map<String, Object> wide(int shards) {
        return Map.of(
                "database_name", "shop", "collection_name", "wide", "dim", 2, "shards", shards);
    }

    private static Map<String, Object> rows(String collection) {
        List<Long> ids = NumberedEvents.numbers(0, 200);
        return Map.of(
                "database_name",
                "shop",
                "collection_name",
                collection,
                "ids",
                ids,
                "vectors",
                ids.stream().map(id -> List.of(id, 1L)).toList());
    }

    private static EqualCluster oneNode(String name, String store, Map<String, String> variables)
            throws IOException {
        var all = new HashMap<>(variables);
        all.put("LYNSE_STORAGE_OBJECT_STORE_DIR", store);
        return new EqualCluster(name, 1, EqualCluster.GROWING).withStore(all);
    }

    private static RetryingWriters.Content backUp(Node node, String name, RetryingWriters writers)
            throws IOException {
        JsonNode result = new BackupClient(node.api()).run("create", Map.of("name", name));
        assertThat(result.has("missing")).isFalse();
        return writers.content();
    }

    private static void assertRestores(
            String store, String backup, RetryingWriters.Content content, int groups)
            throws IOException {
        var variables = Map.of("LYNSE_RESTORE_FROM_BACKUP", backup);
        try (var restored = oneNode("growing-groups-" + backup, store, variables).start()) {
            content.assertStoredIn(restored.node(0).api());
            assertThat(groups(restored.node(0))).hasSize(groups);
        }
    }

    private static void assertDelivered(NumberedTail tail, long events) {
        assertThat(tail.awaitNumbers(events)).isEqualTo(NumberedEvents.numbers(0, events));
    }

    private static List<JsonNode> groups(Node node) throws IOException {
        return node.api().clusterInfo().required("shard_groups").valueStream().toList();
    }

    /** Sends Loki entries of many hosts, with times after the start of every group. */
    private static long pushToAllGroups(Api api) {
        String nanos = Instant.now().plus(Duration.ofDays(2)).toEpochMilli() + "000000";
        List<Map<String, Object>> streams =
                IntStream.range(0, 100)
                        .mapToObj(n ->
                                Map.of(
                                        "stream", Map.of("index", "late", "host", "web-" + n),
                                        "values", List.of(List.of(nanos, "n=" + n))))
                        .toList();
        await().atMost(TIMEOUT)
                .until(() ->
                        api.post("/loki/api/v1/push", Map.of("streams", streams)).status() == 204);
        return streams.size();
    }

    private static Set<String> groupsWithEvents(List<Node> nodes) throws IOException {
        var groups = new TreeSet<String>();
        for (Node node : nodes) {
            STORED_EVENTS
                    .matcher(node.api().get("/metrics").text())
                    .results()
                    .forEach(series -> groups.add(series.group(1)));
        }
        return groups;
    }

    private static void awaitConfirmed(Node node, int count) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() ->
                        node.api().clusterInfo().at("/topology/growth/confirmed_groups").asInt()
                                == count);
    }

    private static void awaitGroups(Node node, int count) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> groups(node).size() >= count);
    }

    /** Waits until each node leads one group, and holds three members. */
    private static void awaitBalance(Node node, int nodes) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> {
                    JsonNode status = EqualCluster.status(node);
                    assertThat(EqualCluster.isHealthy(status, nodes)).as("%s", status).isTrue();
                    assertThat(status.path("nodes"))
                            .allMatch(each -> each.path("primaries").asInt() == 1)
                            .allMatch(each -> each.path("replicas").asInt() == 2);
                });
        awaitConfirmed(node, nodes);
    }
}
