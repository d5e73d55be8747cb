package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.ReplicatedGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests members that get a new address and keep their data: first a replica, then a primary without replicas. */
class MovedMembersE2E {

    private static final Duration PATIENCE = Duration.ofSeconds(180);

    private ReplicatedGroup group;
    private Map<String, ?> rows;
    private int written;

    @BeforeEach
    void start() throws IOException {
        group = new ReplicatedGroup("moved-members", 2).start();
        rows = group.collection("rows");
        group.awaitState(group.member(1), "active");
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Tag("long")
    @Test
    void aMemberIsFollowedToItsNewAddress() throws IOException {
        write();
        Node primary = group.member(0);
        Node replica = group.member(1);
        try (Node replicaThere = elsewhere(replica); Node primaryThere = elsewhere(primary)) {
            ApiResponse early = group.operate("move", moved(replica, replicaThere));
            assertThat(early.status()).as("%s", early).isEqualTo(409);
            assertThat(early.error()).contains(replica.uri(), "still answers there");
            replica.stop();
            write();
            replicaThere.start().awaitReady();
            group.done("move", moved(replica, replicaThere));
            group.done("move", moved(replica, replicaThere));
            group.awaitState(replicaThere, "active");
            assertThat(group.state(replica)).isEmpty();

            group.done("remove-replica", Map.of("group", "sg0", "uri", replicaThere.uri()));
            primary.stop();
            primaryThere.start().awaitReady();
            group.done("move", moved(primary, primaryThere));
            group.awaitState(primaryThere, "primary");
            assertThat(group.promotions("moved")).isOne();
            write();
            assertThat(group.count(rows)).isEqualTo(written);
        }
    }

    /** The restarted replica waits for the primary as its witness, so neither is promoted until the address is changed. */
    @Test
    void aPrimaryIsFollowedToItsNewAddressAfterTheWholeGroupRestarted() throws IOException {
        write();
        Node primary = group.member(0);
        Node replica = group.member(1);
        try (Node primaryThere = elsewhere(primary)) {
            replica.kill();
            primary.kill();
            replica.start().awaitReady();
            primaryThere.start().awaitReady();

            group.done("move", moved(primary, primaryThere));

            group.awaitState(primaryThere, "primary", "active");
            group.awaitState(replica, "primary", "active");
            write();
            assertThat(group.count(rows)).isEqualTo(written);
        }
    }

    /** Returns the same node, with the same data directory, on another port. */
    private Node elsewhere(Node node) throws IOException {
        return Node.shard(node.name(), FreePorts.find(1).getFirst(), group.folder());
    }

    private static Map<String, ?> moved(Node from, Node to) {
        return Map.of("group", "sg0", "from", from.uri(), "to", to.uri());
    }

    private void write() {
        Map<String, ?> row = RequestBodies.merge(rows, Map.of("ids", List.of(written++), "vectors", List.of(List.of(1, written))));
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> group.api().post("/upsert", row).status() == 200);
    }
}
