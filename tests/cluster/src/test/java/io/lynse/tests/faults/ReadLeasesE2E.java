package io.lynse.tests.faults;

import static io.lynse.testkit.process.EqualCluster.awaitHealthy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks that no default read misses an acknowledged write while replicas hold read leases and
 * nodes fail. Four equal nodes host one group of three members. Requires root.
 *
 * <p>The output has the slowest write of each step. {@code -Dlynse.installation=DIRECTORY} runs
 * another release for comparison, and {@code -Dlynse.steps=KILL,RESTART} selects steps.
 */
@SuppressWarnings("NullAway.Init")
class ReadLeasesE2E {

    private enum Step {
        REFUSE,
        DROP,
        PAUSE,
        KILL,
        RESTART,
        MOVE
    }

    private static final int NODES = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Map<String, ?> ROWS =
            Map.of("database_name", "db", "collection_name", "rows");
    private static final String INSTALLATION = System.getProperty("lynse.installation", "");
    private static final String STEPS = System.getProperty("lynse.steps", "");

    private NamespaceNetwork network;
    private List<Node> nodes;
    private FreshReads clients;

    private interface Action {
        void run(Node victim) throws IOException;
    }

    @Test
    void noDefaultReadMissesAnAcknowledgedWrite() throws Exception {
        try (NamespaceNetwork opened = openNetwork();
                var cluster =
                        new EqualCluster(
                                Repository.freshDirectory("read-leases"),
                                IntStream.range(0, NODES).mapToObj(opened::nodeAddress).toList(),
                                1,
                                environment())) {
            network = opened;
            nodes = cluster.nodes();
            for (Node node : nodes) start(node);
            nodes.forEach(Node::awaitReady);
            awaitHealthy(nodes.getFirst(), NODES);
            Api api = nodes.getFirst().api();
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            api.callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 2)));

            try (var started = new FreshReads(nodes, ROWS)) {
                clients = started;
                awaitWrites(200);
                for (Step step : Step.values()) {
                    if (STEPS.isEmpty() || Set.of(STEPS.split(",")).contains(step.name()))
                        run(step);
                }
                System.out.println(started.checkedReads() + " reads were checked");
                assertThat(started.checkedReads()).isGreaterThan(started.acknowledgedWrites());
            }
        }
    }

    private void run(Step step) throws IOException {
        switch (step) {
            // The primary removes a replica that refuses connections at once, within its lease.
            case REFUSE -> {
                for (Partition.Direction direction : Partition.Direction.values()) {
                    inject("refuse " + direction, replica(), cut(direction, true), this::heal);
                }
            }
            case DROP -> {
                inject("drop IN", replica(), cut(Partition.Direction.IN, false), this::heal);
                inject("drop OUT", primary(), cut(Partition.Direction.OUT, false), this::heal);
            }
            case PAUSE -> {
                inject("SIGSTOP", replica(), Node::pause, Node::resume);
                inject("SIGSTOP", primary(), Node::pause, Node::resume);
            }
            case KILL -> {
                inject("SIGKILL", replica(), Node::kill, this::restart);
                inject("SIGKILL", primary(), Node::kill, this::restart);
            }
            case RESTART -> {
                for (Node node : nodes) inject("SIGTERM", node, Node::stop, this::restart);
            }
            case MOVE -> inject("move", replica(), this::drain, this::cancelDrain);
        }
    }

    private void inject(String fault, Node victim, Action begin, Action end) throws IOException {
        boolean isPrimary = victim.equals(primary());
        boolean isLeader = victim.api().coordinatorStatus().path("leads").asBoolean();
        Node other = nodes.get((nodes.indexOf(victim) + 1) % NODES);
        clients.writeThrough(other);
        // A primary that survives its replacement may serve stale reads until it detects that.
        if (isPrimary && !fault.equals("SIGKILL") && !fault.equals("SIGTERM")) {
            clients.excuse(victim);
        }
        awaitWrites(20);
        var _ = clients.takeSlowestWrite();

        begin.run(victim);
        awaitWrites(40);
        Duration slowest = clients.takeSlowestWrite();
        end.run(victim);
        awaitHealthy(other, NODES);
        awaitHealthy(victim, NODES);
        clients.excuse(null);

        String description =
                "%s of %s (%s%s)"
                        .formatted(
                                fault,
                                victim.name(),
                                isPrimary ? "primary" : "not the primary",
                                isLeader ? ", leader" : "");
        System.out.println(description + ": the slowest write took " + slowest.toMillis() + " ms");
        assertThat(clients.staleReads()).as(description).isEmpty();
    }

    private Action cut(Partition.Direction direction, boolean resets) {
        return victim -> {
            int index = nodes.indexOf(victim);
            List<Integer> others =
                    IntStream.range(0, NODES).filter(each -> each != index).boxed().toList();
            network.partition(index, new Partition(others, false, direction, resets));
        };
    }

    private void heal(Node victim) throws IOException {
        network.heal(nodes.indexOf(victim));
    }

    private void drain(Node victim) {
        victim.api().callWithRetry("/cluster/drain", Map.of("node", victim.name()));
        await().atMost(TIMEOUT).until(() -> !isOn(group(), victim));
    }

    private void cancelDrain(Node victim) {
        victim.api().callWithRetry("/cluster/drain", Map.of("node", victim.name(), "cancel", true));
    }

    private void restart(Node node) throws IOException {
        start(node).awaitReady();
    }

    private static Node start(Node node) throws IOException {
        return INSTALLATION.isEmpty() ? node.start() : node.startFrom(Path.of(INSTALLATION));
    }

    private void awaitWrites(int count) {
        long target = clients.acknowledgedWrites() + count;
        await().atMost(TIMEOUT).until(() -> clients.acknowledgedWrites() >= target);
    }

    private Node primary() throws IOException {
        JsonNode primary = group().required("primary");
        return nodes.stream().filter(node -> isOn(primary, node)).findFirst().orElseThrow();
    }

    /** Avoids the leader, whose loss would delay the replica's removal beyond its lease. */
    private Node replica() throws IOException {
        JsonNode replicas = group().required("replicas");
        for (Node node : nodes) {
            if (isOn(replicas, node) && !node.api().coordinatorStatus().path("leads").asBoolean())
                return node;
        }
        throw new AssertionError("The group has no replica beside the leader: " + replicas);
    }

    private JsonNode group() throws IOException {
        return nodes.getFirst().api().clusterInfo().requiredAt("/shard_groups/0");
    }

    private boolean isOn(JsonNode members, Node node) {
        String host = network.nodeAddress(nodes.indexOf(node)).host();
        return members.toString().contains("//" + host + ":");
    }

    /** A node that restarts slowly must keep its member. */
    private static Map<String, String> environment() {
        var variables = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        EqualCluster.REPLACEMENT_WAITS.keySet().forEach(name -> variables.put(name, "10m"));
        return variables;
    }

    private static NamespaceNetwork openNetwork() {
        try {
            return NamespaceNetwork.open(NODES);
        } catch (IOException unsupported) {
            return abort("cannot create network namespaces: " + unsupported.getMessage());
        }
    }
}
