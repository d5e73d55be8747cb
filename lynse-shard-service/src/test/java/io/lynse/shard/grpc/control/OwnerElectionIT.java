package io.lynse.shard.grpc.control;

import static io.lynse.shard.grpc.control.OwnerCluster.eventually;
import static io.lynse.shard.grpc.control.OwnerCluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Command;
import io.lynse.shard.metadata.OwnerSettings;
import io.lynse.wire.v1.MissesLeaderRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;

class OwnerElectionIT {

    /** An election timeout that is longer than any wait in these tests. */
    private static final OwnerSettings LONG_ELECTION_TIMEOUT =
            new OwnerSettings(Duration.ofMinutes(5), 50);

    @TempDir Path directory;
    private OwnerCluster cluster;

    @BeforeEach
    void setUp() {
        cluster = new OwnerCluster(directory);
    }

    @AfterEach
    void tearDown() {
        cluster.close();
    }

    @Test
    void electsImmediatelyWhenLeaderRefusesConnections() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var rest = nodes.stream().filter(node -> node != leader).toList();
        for (var node : rest) {
            node.stop();
            node.start(LONG_ELECTION_TIMEOUT);
            eventually(() -> node.propose(new Command.CreateDatabase("seen by " + node.id)));
        }
        leader.stop();
        assertThat(
                        eventually(() ->
                                        rest.getFirst()
                                                .propose(new Command.CreateDatabase("after it")))
                                .hasAccepted())
                .isTrue();
    }

    /**
     * A stopping node closes its port before it exits, and would remain the Raft leader in between.
     */
    @Test
    void stoppingLeaderTransfersLeadership() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        eventually(() -> { // retries after a JVM pause
            leader.transferLeadership();
            return leader(nodes) != leader && leader.report().getRole().equals("follower")
                    ? true
                    : null;
        });
    }

    @Test
    void reachableLeaderIsNotReportedMissing() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var other = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        var report = eventually(() -> other.report().hasLeader() ? other.report() : null);
        var request =
                MissesLeaderRequest.newBuilder()
                        .setGroupId(report.getGroupId())
                        .setLeaderId(leader.id)
                        .setTerm(report.getTerm())
                        .build();
        assertThat(other.stub().missesLeader(request).getMissed()).isFalse();
    }
}
