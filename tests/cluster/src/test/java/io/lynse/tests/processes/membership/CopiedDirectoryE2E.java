package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.ReplicatedGroup;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tests the documented way to rebuild a stale replica from a copy of the primary's data directory,
 * while clients write.
 */
class CopiedDirectoryE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int ROWS_BEFORE = 200;

    private ReplicatedGroup group;
    private Map<String, ?> rows;

    @BeforeEach
    void start() throws IOException {
        group = new ReplicatedGroup("copied-directory", 2).start();
        rows = group.createCollection("rows");
        group.awaitState(group.member(1), "active");
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void replicaSeededFromCopiedDirectoryJoinsInSyncSet() throws IOException {
        Node primary = group.member(0);
        Node replica = group.member(1);
        var traffic = new Traffic(group.coordinator(), rows);
        try (traffic) {
            awaitRequests(traffic, ROWS_BEFORE);
            replica.stop();
            group.awaitState(replica, "stale");
            copyAtomically(primary, replica.dataDirectory());
            awaitRequests(traffic, ROWS_BEFORE); // writes that the copy does not have

            replica.start().awaitReady();
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> {
                        assertThat(node(replica).path("state").asString()).isEqualTo("copied_node");
                        assertThat(node(replica).path("reason").asString())
                                .contains(primary.uri(), "--adopt-copy");
                    });
            assertThat(group.state(replica)).isEqualTo("stale");
            replica.stop();

            Node adopted = withAdoptCopy(replica);
            try (adopted) {
                adopted.start().awaitReady();
                group.awaitState(adopted, "active");
                assertThat(node(adopted).path("node_id").asString())
                        .isNotEqualTo(node(primary).path("node_id").asString());
                // The flag can remain set, because the next start finds nothing to adopt.
                String id = node(adopted).path("node_id").asString();
                adopted.stop();
                adopted.start().awaitReady();
                group.awaitState(adopted, "active");
                assertThat(node(adopted).path("node_id").asString()).isEqualTo(id);
                assertThat(adopted.output())
                        .as("the replica caught up from the log")
                        .doesNotContain("installed snapshot, replacing the local data");

                primary.kill();
                group.awaitState(adopted, "primary");
                awaitRequests(traffic, ROWS_BEFORE);
                traffic.close();
                assertThat(group.count(rows)).isEqualTo(traffic.requests() / 2);
            }
        }
    }

    /** The metadata owner is the only member of group {@code sg1}. */
    @Test
    void adoptedCopyOfAnOwnerDoesNotBecomeAnOwner() throws IOException {
        Node owner = group.owner();
        Node copy = Node.shard("copy", FreePorts.find(1).getFirst(), group.directory());
        copyAtomically(owner, copy.dataDirectory());
        Map<String, ?> added = Map.of("group", "sg1", "uri", copy.uri());
        try (copy) {
            copy.start().awaitReady();
            ApiResponse rejected = group.sendCommand("add-replica", added);
            assertThat(rejected.status()).as("%s", rejected).isEqualTo(409);
            assertThat(rejected.error())
                    .contains("a copy of the data directory of " + owner.uri(), "--adopt-copy");
        }
        Node adopted = withAdoptCopy(copy);
        try (adopted) {
            adopted.start().awaitReady();
            group.awaitCommand("add-replica", added);
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() ->
                            info().at("/shard_groups/1/replicas/0/state")
                                    .asString()
                                    .equals("active"));
            assertThat(
                            Files.list(adopted.dataDirectory())
                                    .map(file -> file.getFileName().toString()))
                    .anyMatch(name -> name.startsWith("metadata.of-"));
            JsonNode owners = group.api().coordinatorStatus();
            assertThat(owners.toString())
                    .contains(owner.uri())
                    .doesNotContain(ProblemCode.OWNER_MISMATCH.toString(), "copied data directory");
            group.awaitCommand("switchover", Map.of("group", "sg1"));
        }
    }

    private static Node withAdoptCopy(Node node) {
        var environment = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        environment.put("LYNSE_ADOPT_COPY", "true");
        return node.withEnvironment(environment);
    }

    private static void awaitRequests(Traffic traffic, int more) {
        int before = traffic.requests();
        await().atMost(TIMEOUT)
                .until(() -> traffic.requests() >= before + more || !traffic.isAlive());
    }

    private JsonNode info() throws IOException {
        return group.api().clusterInfo();
    }

    private JsonNode node(Node target) throws IOException {
        return info().at("/shard_groups/0/nodes")
                .valueStream()
                .filter(status -> status.path("uri").asString().equals(target.uri()))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Copies the data directory atomically, like a disk snapshot. Files copied from a running node
     * would be inconsistent, and the replica would then be rebuilt.
     */
    private static void copyAtomically(Node node, Path to) throws IOException {
        node.pause();
        try {
            copy(node.dataDirectory(), to);
        } finally {
            node.resume();
        }
    }

    /** Copies a directory like {@code cp -r}, skipping files that are deleted concurrently. */
    private static void copy(Path from, Path to) throws IOException {
        Repository.deleteAll(to);
        Files.createDirectories(to);
        try (var names = Files.list(from)) {
            for (Path file : names.toList()) {
                Path target = to.resolve(file.getFileName());
                try {
                    if (Files.isDirectory(file)) {
                        copy(file, target);
                    } else {
                        Files.copy(file, target);
                    }
                } catch (NoSuchFileException deleted) {
                    assertThat(file).doesNotExist();
                }
            }
        }
    }
}
