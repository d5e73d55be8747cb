package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.ReplicatedGroup;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tests members that get a new address and keep their data: first a replica, then a primary without
 * replicas.
 */
class MovedMembersE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    private ReplicatedGroup group;
    private Map<String, ?> rows;
    private int written;

    @BeforeEach
    void start() throws IOException {
        group = new ReplicatedGroup("moved-members", 2).start();
        rows = group.createCollection("rows");
        group.awaitState(group.member(1), "active");
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void memberCanMoveToANewAddress() throws IOException {
        write();
        Node primary = group.member(0);
        Node replica = group.member(1);
        try (Node movedReplica = onNewPort(replica);
                Node movedPrimary = onNewPort(primary)) {
            ApiResponse early = group.sendCommand("move", moveBody(replica, movedReplica));
            assertThat(early.status()).as("%s", early).isEqualTo(409);
            assertThat(early.error()).contains(replica.uri(), "still responds at its old address");
            replica.stop();
            write();
            movedReplica.start().awaitReady();
            group.awaitCommand("move", moveBody(replica, movedReplica));
            group.awaitCommand("move", moveBody(replica, movedReplica));
            group.awaitState(movedReplica, "active");
            assertThat(group.state(replica)).isEmpty();

            group.awaitCommand("remove-replica", Map.of("group", "sg0", "uri", movedReplica.uri()));
            primary.stop();
            movedPrimary.start().awaitReady();
            group.awaitCommand("move", moveBody(primary, movedPrimary));
            group.awaitState(movedPrimary, "primary");
            assertThat(group.promotions("moved")).isOne();
            write();
            assertThat(group.count(rows)).isEqualTo(written);
        }
    }

    /**
     * The restarted replica waits for the primary as its witness, so neither is promoted until the
     * address is changed.
     */
    @Test
    void primaryCanMoveAfterAllMembersRestarted() throws IOException {
        write();
        Node primary = group.member(0);
        Node replica = group.member(1);
        try (Node movedPrimary = onNewPort(primary)) {
            replica.kill();
            primary.kill();
            replica.start().awaitReady();
            movedPrimary.start().awaitReady();

            group.awaitCommand("move", moveBody(primary, movedPrimary));

            group.awaitState(movedPrimary, "primary", "active");
            group.awaitState(replica, "primary", "active");
            write();
            assertThat(group.count(rows)).isEqualTo(written);
        }
    }

    /** Returns the same node, with the same data directory, on another port. */
    private Node onNewPort(Node node) throws IOException {
        return Node.shard(node.name(), FreePorts.find(1).getFirst(), group.directory());
    }

    private static Map<String, ?> moveBody(Node from, Node to) {
        return Map.of("group", "sg0", "from", from.uri(), "to", to.uri());
    }

    private void write() {
        Map<String, ?> row =
                RequestBodies.merge(
                        rows,
                        Map.of("ids", List.of(written++), "vectors", List.of(List.of(1, written))));
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> group.api().post("/upsert", row).status() == 200);
    }
}
