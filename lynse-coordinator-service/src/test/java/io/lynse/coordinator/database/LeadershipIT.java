package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.collection.Reconciler;
import io.lynse.coordinator.failover.CoordinatorPeers;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.failover.RecordingPeers;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/**
 * Tests how a coordinator manages shard groups as the leader, as a standby, and as a deposed leader
 * that has not noticed.
 */
class LeadershipIT {

    private static final LeaseImage.Holder OTHER = new LeaseImage.Holder("other", "x");

    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void standbyReportsNodesToTheLeaderAndProposesNothing() {
        cluster.leadership.set(null);
        cluster.startMonitoring();
        await().until(() ->
                cluster.peers.sent().stream()
                                .filter(LeadershipIT::isNodeReport)
                                .map(sent -> sent.message().group())
                                .distinct()
                                .count()
                        == 2);
        assertThat(cluster.peers.sent()).allMatch(sent -> sent.to().equals("leader"));
        assertThat(cluster.authority.commands()).isEmpty();
    }

    @Test
    void newLeaderPerformsPendingWork() {
        cluster.leadership.set(null);
        cluster.startMonitoring();
        cluster.leadership.set(LeaseEpoch.NONE);
        cluster.awaitPrimary(FakeCluster.SG0);
        cluster.awaitPrimary(FakeCluster.SG1);
        assertThat(cluster.authority.commands())
                .isNotEmpty()
                .allMatch(Command.UnderLease.class::isInstance);
    }

    /** Simulates a long pause between checking the lease and acting on it. */
    @Test
    void deposedLeaderCannotChangeTheMetadata() {
        LeaseEpoch earlier = takeOverLease(LeaseEpoch.NONE);
        takeOverLease(earlier);
        ClusterImage before = cluster.authority.image();
        cluster.leadership.set(earlier);
        cluster.startMonitoring();
        await().until(() ->
                cluster.authority.commands().stream()
                                .filter(command ->
                                        command instanceof Command.UnderLease led
                                                && led.lease().equals(earlier))
                                .count()
                        >= 4);
        Deadline deadline = Deadline.after(Duration.ofSeconds(10));
        for (Runnable change :
                List.<Runnable>of(
                        () -> cluster.backend.catalog().createDatabase("db", false, deadline),
                        () -> cluster.backend.catalog().dropDatabase("db", deadline))) {
            assertThatThrownBy(change::run)
                    .isInstanceOf(LynseException.class)
                    .hasMessage("no active coordinator leader is available");
        }
        assertThat(cluster.authority.image()).isEqualTo(before);
    }

    /**
     * The deposed leader's metadata and clock both say that it is still the leader. The shard group
     * has seen the new lease epoch.
     */
    @Test
    void deposedLeaderCannotReconcileAFencedGroup() {
        cluster.startAndAwaitPrimaries();
        Deadline deadline = Deadline.after(Duration.ofSeconds(10));
        cluster.backend.catalog().createDatabase("db", false, deadline);
        cluster.a.clearCollections();
        cluster.a.observeLease(new LeaseEpoch(1));
        var reconciler =
                new Reconciler(
                        cluster.authority,
                        cluster.leadership,
                        cluster.groups,
                        cluster.alarms,
                        cluster.gate(cluster.authority));
        assertThatThrownBy(() -> reconciler.accept(FakeCluster.SG0))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("lease 0 was superseded by lease 1");
        assertThatThrownBy(() -> cluster.backend.catalog().createDatabase("db2", false, deadline))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("lease 0 was superseded by lease 1");
        assertThat(cluster.a.names()).isEmpty();
        cluster.authority.propose(new Command.AcquireLease(OTHER, LeaseEpoch.NONE, 0), deadline);
        cluster.leadership.set(new LeaseEpoch(1));
        reconciler.accept(FakeCluster.SG0);
    }

    @Test
    void standbyForwardsFailureReportsToTheLeader() {
        cluster.startAndAwaitPrimaries();
        cluster.leadership.set(null);
        String uri = cluster.authority.image().group(FakeCluster.SG0).primary().uri();
        cluster.alarms.reportNode(uri);
        await().until(() ->
                cluster.peers
                        .sent()
                        .contains(
                                new RecordingPeers.Sent(
                                        "leader",
                                        new CoordinatorPeers.Message.MonitorEvent(
                                                FakeCluster.SG0,
                                                new GroupMonitorCore.Event.Suspected(uri)))));
        cluster.alarms.reportCatalog(FakeCluster.SG1);
        await().until(() ->
                cluster.peers
                        .sent()
                        .contains(
                                new RecordingPeers.Sent(
                                        "leader",
                                        new CoordinatorPeers.Message.CatalogSuspected(
                                                FakeCluster.SG1))));
    }

    /** Makes another coordinator acquire the lease. */
    private LeaseEpoch takeOverLease(LeaseEpoch seen) {
        cluster.authority.propose(
                new Command.AcquireLease(OTHER, seen, 0), Deadline.after(Duration.ofSeconds(1)));
        return cluster.authority.image().lease().epoch();
    }

    private static boolean isNodeReport(RecordingPeers.Sent sent) {
        return sent.message()
                instanceof
                CoordinatorPeers.Message.MonitorEvent(_, GroupMonitorCore.Event.NodeSeenByPeer _);
    }
}
