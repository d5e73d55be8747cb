package io.lynse.tests.processes;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A cluster with the replicated shard group {@code sg0}, a single-node group that stores the
 * metadata, and one coordinator.
 */
public final class ReplicatedGroup implements AutoCloseable {

    /** Test steps that run while clients write and read. */
    public interface Steps {
        void run() throws IOException;
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int ALL_ROWS = 10_000_000;

    private final Cluster cluster;

    public ReplicatedGroup(String test, int size, String... coordinatorFlags) throws IOException {
        this(test, size, Node.FAST_START_ENVIRONMENT, coordinatorFlags);
    }

    /**
     * Configures the cluster without starting it.
     *
     * @param environment the environment variables for the members of {@code sg0}
     */
    public ReplicatedGroup(
            String test, int size, Map<String, String> environment, String... coordinatorFlags)
            throws IOException {
        List<String> members = IntStream.range(0, size).mapToObj(i -> "m" + i).toList();
        cluster =
                Cluster.builder(test)
                        .group(members)
                        .group("owner")
                        .metadataOwners("owner")
                        // Tests read all rows of a member in one request.
                        .customize(
                                members,
                                node ->
                                        node.withFlags("--max-top-k", "0")
                                                .withEnvironment(environment))
                        .coordinatorFlags(coordinatorFlags)
                        .build();
    }

    public ReplicatedGroup start() throws IOException {
        cluster.startShardsFirst();
        return this;
    }

    public Node member(int index) {
        return cluster.members(0).get(index);
    }

    /** Returns the only member of {@code sg1}, which is also the only metadata owner. */
    public Node owner() {
        return cluster.node("owner");
    }

    public Node coordinator() {
        return cluster.coordinator();
    }

    public Path directory() {
        return cluster.directory();
    }

    public Api api() {
        return cluster.api();
    }

    /** Sends an operator command, and retries while the metadata is unavailable. */
    public ApiResponse sendCommand(String command, Map<String, ?> body) throws IOException {
        ApiResponse response = api().post("/cluster/" + command, body);
        for (int retries = 0; response.isMetadataUnavailable() && retries < 20; retries++) {
            response = api().post("/cluster/" + command, body);
        }
        return response;
    }

    /**
     * Like {@link #sendCommand}, but retries until the command succeeds. On a busy machine, a
     * command can fail without effect because a node times out.
     */
    public JsonNode awaitCommand(String command, Map<String, ?> body) {
        return await(command)
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> sendCommand(command, body), response -> response.status() == 200)
                .params();
    }

    /**
     * Returns {@code primary}, the replica's state, or an empty string if the node is not a member.
     */
    public String state(Node node) throws IOException {
        JsonNode group = api().clusterInfo().at("/shard_groups/0");
        if (group.path("primary").asString().equals(node.uri())) return "primary";
        return group.path("replicas")
                .valueStream()
                .filter(replica -> replica.path("uri").asString().equals(node.uri()))
                .map(replica -> replica.path("state").asString())
                .findFirst()
                .orElse("");
    }

    /** Waits until the node is in one of the states. */
    public void awaitState(Node node, String... states) {
        await(node.name() + " is " + String.join(" or ", states))
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> List.of(states).contains(state(node)));
    }

    /**
     * Returns the number of promotions in {@code sg0} with this cause, from the coordinator's
     * metrics.
     */
    public long promotions(String cause) throws IOException {
        return Math.round(
                api().metric("lynse_promotions_total{cause=\"" + cause + "\",group=\"sg0\"}"));
    }

    /**
     * Creates a two-dimensional collection that spans both groups, and returns its name as a
     * request body.
     */
    public Map<String, ?> createCollection(String name) {
        Map<String, ?> collection = Map.of("database_name", "db", "collection_name", name);
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        api().post("/create_database", Map.of("database_name", "db")).status()
                                        == 200
                                && api().post(
                                                        "/required_collection",
                                                        RequestBodies.merge(
                                                                collection, Map.of("dim", 2)))
                                                .status()
                                        == 200);
        return collection;
    }

    public long count(Map<String, ?> collection) throws IOException {
        return api().post("/collection_shape", collection)
                .orFail("shape")
                .params()
                .path("shape")
                .path(0)
                .asLong();
    }

    /**
     * Waits until all members have byte-identical rows in the collection, whose ids must be
     * integers.
     */
    public void awaitSameRows(Map<String, ?> collection) {
        String all =
                "/head_binary?database_name=%s&collection_name=%s&n=%d"
                        .formatted(
                                collection.get("database_name"),
                                collection.get("collection_name"),
                                ALL_ROWS);
        await("the members have the same rows")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    byte[] expected = member(0).api().get(all).orFail("head").body();
                    for (Node member : cluster.members(0)) {
                        if (!Arrays.equals(member.api().get(all).orFail("head").body(), expected)) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
