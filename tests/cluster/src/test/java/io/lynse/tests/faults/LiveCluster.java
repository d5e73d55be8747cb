package io.lynse.tests.faults;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.ClusterBuilder;
import io.lynse.testkit.process.Node;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A cluster of two coordinators and three shard groups, each with a primary and a replica. The
 * primaries are the initial metadata owners.
 */
final class LiveCluster implements AutoCloseable {

    static final int GROUPS = 3;
    static final int GROUP_SIZE = 2;
    static final int COORDINATORS = 2;
    static final int NODES = GROUPS * GROUP_SIZE + COORDINATORS;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final List<Member> shards = new ArrayList<>();
    private final List<Member> coordinators = new ArrayList<>();

    /**
     * Configures the cluster without starting it.
     *
     * @param jvm the JVM options of every node; see {@link Member}
     * @param coordinatorFlags additional flags for the coordinators
     */
    LiveCluster(
            FaultEnvironment environment, Path directory, String jvm, List<String> coordinatorFlags)
            throws IOException {
        // Verification reads all rows of every member in one request.
        ClusterBuilder builder =
                Cluster.builder(directory)
                        .shardFlags("--max-top-k", "0")
                        .coordinatorFlags(coordinatorFlags.toArray(String[]::new))
                        .places(environment::nodeAddresses);
        var names = new ArrayList<String>();
        for (int group = 0; group < GROUPS; group++) {
            List<String> members = lettered("sg" + group, GROUP_SIZE);
            builder.group(members);
            names.addAll(members);
        }
        List<String> coordinatorNames = lettered("coordinator", COORDINATORS);
        builder.coordinators(coordinatorNames.toArray(String[]::new));
        names.addAll(coordinatorNames);
        var clocks = new HashMap<String, @Nullable WallClock>();
        for (String name : names) clocks.put(name, environment.clock(name));
        cluster =
                builder.customize(
                                names,
                                node ->
                                        node.withEnvironment(
                                                Member.environment(jvm, clocks.get(node.name()))))
                        .build();
        for (Node node : cluster.shards()) {
            shards.add(
                    new Member(
                            shards.size(),
                            node,
                            environment.disk(node.dataDirectory()),
                            clocks.get(node.name())));
        }
        for (Node node : cluster.coordinators()) {
            coordinators.add(
                    new Member(
                            shards.size() + coordinators.size(),
                            node,
                            null,
                            clocks.get(node.name())));
        }
    }

    /** Returns {@code PREFIX-a}, {@code PREFIX-b} and so on. */
    private static List<String> lettered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> "%s-%c".formatted(prefix, 'a' + i)).toList();
    }

    void start() throws IOException {
        cluster.start().awaitReady();
    }

    List<Member> members() {
        var all = new ArrayList<>(shards);
        all.addAll(coordinators);
        return all;
    }

    List<Member> shards() {
        return List.copyOf(shards);
    }

    List<Member> coordinators() {
        return List.copyOf(coordinators);
    }

    /** Returns the members of one group. */
    List<Member> group(int group) {
        return shards.subList(group * GROUP_SIZE, (group + 1) * GROUP_SIZE);
    }

    // ---- roles, as reported by any coordinator that responds

    /** Returns the nodes that currently have the role, or an empty list if that is unknown. */
    List<Member> withRole(Fault.Victim role) {
        return switch (role) {
            case PRIMARY -> shardsAt(groups(group -> List.of(group.path("primary"))));
            case REPLICA ->
                    shardsAt(
                            groups(group ->
                                    group.path("replicas")
                                            .valueStream()
                                            .map(replica -> replica.path("uri"))
                                            .toList()));
            case METADATA_OWNER ->
                    shardsAt(
                            metadata()
                                    .path("owners")
                                    .valueStream()
                                    .map(owner -> owner.path("uri"))
                                    .toList());
            case RAFT_LEADER -> shardsAt(List.of(metadata().path("leader")));
            case LEADING_COORDINATOR -> coordinators.stream().filter(this::isLeader).toList();
            case STANDBY_COORDINATOR ->
                    coordinators.stream().filter(member -> !isLeader(member)).toList();
        };
    }

    /** Waits for a leading coordinator and returns it. */
    Member leader() {
        return await().atMost(Duration.ofMinutes(5))
                .until(() -> withRole(Fault.Victim.LEADING_COORDINATOR), found -> !found.isEmpty())
                .getFirst();
    }

    /**
     * Returns a primary that suits the outage. If it must be the Raft leader, a switchover first
     * makes the Raft leader the primary of its group.
     */
    Member primary(Outage outage, Duration timeout) {
        return await().atMost(timeout)
                .ignoreExceptions()
                .until(
                        () -> {
                            List<Member> primaries = withRole(Fault.Victim.PRIMARY);
                            Member raftLeader = withRole(Fault.Victim.RAFT_LEADER).getFirst();
                            if (outage.appliesTo(true) && !primaries.contains(raftLeader)) {
                                leader().node()
                                        .api()
                                        .post(
                                                "/cluster/switchover",
                                                Map.of(
                                                        "group",
                                                        "sg" + groupOf(raftLeader),
                                                        "to",
                                                        raftLeader.node().uri()));
                                return List.<Member>of();
                            }
                            return primaries.stream()
                                    .filter(primary -> outage.appliesTo(primary.equals(raftLeader)))
                                    .toList();
                        },
                        found -> !found.isEmpty())
                .getFirst();
    }

    private List<Member> shardsAt(List<JsonNode> uris) {
        return shards.stream()
                .filter(member ->
                        uris.stream().anyMatch(uri -> uri.asString("").equals(member.node().uri())))
                .toList();
    }

    private List<JsonNode> groups(Function<JsonNode, List<JsonNode>> uris) {
        return fetchFromAnyCoordinator("/cluster_info?tables=false&collections=false")
                .path("shard_groups")
                .valueStream()
                .flatMap(group -> uris.apply(group).stream())
                .toList();
    }

    private JsonNode metadata() {
        return fetchFromAnyCoordinator("/coordinator_status").path("metadata");
    }

    private boolean isLeader(Member coordinator) {
        return fetchStatus(coordinator, "/coordinator_status")
                .map(status -> status.path("leads").asBoolean(false))
                .orElse(false);
    }

    private JsonNode fetchFromAnyCoordinator(String path) {
        return coordinators.stream()
                .map(coordinator -> fetchStatus(coordinator, path))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static Optional<JsonNode> fetchStatus(Member coordinator, String path) {
        try {
            return Optional.of(coordinator.node().api().withTimeout(STATUS_TIMEOUT).get(path))
                    .filter(response -> response.status() == 200)
                    .map(response -> response.params());
        } catch (IOException unresponsive) {
            return Optional.empty();
        }
    }

    // ---- health

    /**
     * Returns the current health problems. The list is empty when every node responds and every
     * member is in sync.
     */
    List<String> healthProblems() {
        var healthProblems = new ArrayList<String>();
        for (Member coordinator : coordinators) {
            JsonNode info =
                    fetchStatus(coordinator, "/cluster_info?tables=false&collections=false")
                            .orElse(MissingNode.getInstance());
            if (info.isMissingNode()) {
                healthProblems.add(coordinator.node().name() + " does not respond");
            }
            info.path("degraded_reasons").forEach(reason -> healthProblems.add(reason.asString()));
            for (JsonNode group : info.path("shard_groups")) {
                for (JsonNode replica : group.path("replicas")) {
                    if (!replica.path("state").asString().equals("active")) {
                        healthProblems.add(
                                replica.path("uri").asString()
                                        + " is "
                                        + replica.path("state").asString());
                    }
                }
            }
        }
        if (coordinators.stream().filter(this::isLeader).count() != 1) {
            healthProblems.add("there is not exactly one leading coordinator");
        }
        return healthProblems;
    }

    // ---- data placement

    int groupOf(Member shard) {
        return IntStream.range(0, GROUPS)
                .filter(group -> group(group).contains(shard))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() throws IOException {
        for (Member member : members()) member.close();
    }
}
