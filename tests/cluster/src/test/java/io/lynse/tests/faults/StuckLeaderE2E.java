package io.lynse.tests.faults;

import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The disk hangs on a primary that is also the Raft leader. Other nodes must take over both roles
 * while it is still stuck.
 */
class StuckLeaderE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final List<Member> shards = new ArrayList<>();
    private FaultEnvironment environment;
    private Node coordinator;

    @BeforeEach
    void start() throws IOException {
        String name = "stuck-leader";
        LoopDisk.unmountBelow(
                Repository.root().resolve("tests/cluster/target/processes").resolve(name));
        Path directory = Repository.freshDirectory(name);
        environment = FaultEnvironment.withDisks(directory);
        assumeThat(environment.supportedFaults())
                .as("faults that this machine supports; skipped: %s", environment.skippedFaults())
                .contains(Fault.Kind.STUCK_DISK);
        Cluster cluster =
                Cluster.builder(directory)
                        .group("m0", "m1", "m2")
                        .metadataOwners("m0", "m1", "m2")
                        .environment(Member.environment(Member.SMALL_JVM, null))
                        .places(environment::nodeAddresses)
                        .build();
        for (Node node : cluster.shards()) {
            shards.add(
                    new Member(shards.size(), node, environment.disk(node.dataDirectory()), null));
        }
        coordinator = cluster.coordinator();
        cluster.startShardsFirst();
    }

    @AfterEach
    void stop() throws IOException {
        if (coordinator != null) coordinator.close();
        for (Member shard : shards) shard.close();
        environment.close();
    }

    @Test
    void otherNodesTakeOverAsPrimaryAndRaftLeader() throws IOException {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        post("/create_database", Map.of("database_name", "db")) == 200
                                && post(
                                                "/required_collection",
                                                Map.of(
                                                        "database_name",
                                                        "db",
                                                        "collection_name",
                                                        "rows",
                                                        "dim",
                                                        1))
                                        == 200);
        Member victim =
                await("a primary that is the Raft leader")
                        .atMost(TIMEOUT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(this::tryMakeRaftLeaderPrimary, member -> member != null);
        victim.disk().freeze();
        try {
            await("writes continue on a new primary")
                    .atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> write() == 200 && !primary().equals(victim.node().uri()));
            await("a new Raft leader is elected")
                    .atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            this::raftLeader,
                            leader -> !leader.isEmpty() && !leader.equals(victim.node().uri()));
        } finally {
            victim.disk().thaw();
        }
        await("the old primary is an in-sync replica")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> activeReplicas().contains(victim.node().uri()));
    }

    /**
     * Tries to make the Raft leader the primary. Returns that member, or null if the roles do not
     * coincide.
     */
    private @Nullable Member tryMakeRaftLeaderPrimary() throws IOException {
        String leader = raftLeader();
        boolean hasBothRoles =
                activeReplicas().size() == 2
                        && post("/cluster/switchover", Map.of("group", "sg0", "to", leader)) == 200
                        && primary().equals(leader)
                        && raftLeader().equals(leader)
                        && activeReplicas().size() == 2;
        return hasBothRoles
                ? shards.stream()
                        .filter(shard -> shard.node().uri().equals(leader))
                        .findFirst()
                        .orElseThrow()
                : null;
    }

    private String raftLeader() throws IOException {
        return get("/coordinator_status").at("/metadata/leader").asString("");
    }

    private String primary() throws IOException {
        return group().path("primary").asString("");
    }

    private List<String> activeReplicas() throws IOException {
        return group().path("replicas")
                .valueStream()
                .filter(replica -> replica.path("state").asString("").equals("active"))
                .map(replica -> replica.path("uri").asString(""))
                .toList();
    }

    private JsonNode group() throws IOException {
        return get("/cluster_info?tables=false").at("/shard_groups/0");
    }

    private int write() throws IOException {
        return post(
                "/upsert",
                Map.of(
                        "database_name",
                        "db",
                        "collection_name",
                        "rows",
                        "ids",
                        List.of(1),
                        "vectors",
                        List.of(List.of(1.0f))));
    }

    private int post(String path, Map<String, ?> body) throws IOException {
        return api().post(path, body).status();
    }

    private JsonNode get(String path) throws IOException {
        return api().get(path).orFail(path).params();
    }

    private Api api() {
        return coordinator.api().withTimeout(REQUEST_TIMEOUT);
    }
}
