package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests which members serve reads, and what those reads see, on real nodes. */
class ReadsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final List<RealGroup> groups = new ArrayList<>();

    @AfterEach
    void stop() {
        groups.forEach(RealGroup::close);
    }

    @Test
    void everyConfirmedMemberSeesAcknowledgedWrites() {
        RealGroup group = startGroup(3);
        RealNode primary = group.nodes.getFirst();
        for (int id = 0; id < 200; id++) {
            Lsn lsn = group.add(primary, id).join().lsn();
            for (RealNode node : group.nodes) {
                // A member that stalled for a second rejects reads until it is confirmed again.
                await().atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptionsInstanceOf(LynseException.class)
                        .untilAsserted(
                                () -> node.awaitReadable(group.fence(), Consistency.DEFAULT));
                assertThat(node.engine().appliedLsn()).as(node.uri).isGreaterThanOrEqualTo(lsn);
            }
        }
        for (RealNode node : group.nodes) {
            assertThat(node.ids(RealGroup.COLLECTION)).as(node.uri).hasSize(200);
        }
    }

    @Test
    void replicaCutOffFromPrimaryServesOnlyUnconfirmedReads() {
        RealGroup group = startGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        group.add(primary, 0).join();
        primary.dropMessagesTo(replica, true);
        assertThatThrownBy(() -> replica.awaitReadable(group.fence(), Consistency.DEFAULT))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        replica.awaitReadable(group.fence(), Consistency.UNCONFIRMED);
        replica.awaitReadable(
                new Fence(RealGroup.ID, group.fence().epoch().next()), Consistency.UNCONFIRMED);
    }

    @Test
    void replicaRejectsStrongReads() {
        RealGroup group = startGroup(2);
        assertThatThrownBy(() ->
                        group.nodes.getLast().awaitReadable(group.fence(), Consistency.STRONG))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOf(LynseError.NotPrimary.class));
    }

    /**
     * A deposed primary that has not learned of the new epoch still serves default reads, but never
     * strong reads.
     */
    @Test
    void deposedPrimaryServesNoStrongRead() {
        RealGroup group = startGroup(2);
        RealNode first = group.nodes.getFirst();
        RealNode second = group.nodes.getLast();
        Fence old = group.fence();
        first.awaitReadable(old, Consistency.STRONG);
        // Otherwise the old primary would look up the new epoch when its replica stops responding.
        group.metadata.unavailable(true);
        first.dropMessagesTo(second, true);
        second.dropMessagesTo(first, true);
        group.promote(second);
        second.probe(group.view());
        first.awaitReadable(old, Consistency.DEFAULT);
        group.metadata.unavailable(false);
        assertThatThrownBy(() -> first.awaitReadable(old, Consistency.STRONG))
                .isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> second.awaitReadable(old, Consistency.STRONG))
                .isInstanceOf(LynseException.class);
    }

    /** There are no writes, so only the read can detect that the replica is down. */
    @Test
    void strongReadRemovesDeadReplicaFromInSyncSet() {
        RealGroup group = startGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        replica.stop();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> primary.awaitReadable(group.fence(), Consistency.STRONG));
        assertThat(group.state(replica)).isEqualTo(ReplicaState.STALE);
    }

    private RealGroup startGroup(int nodes) {
        var group =
                new RealGroup(
                        directory.resolve("group" + groups.size()),
                        FreePorts.find(nodes),
                        settings -> settings);
        groups.add(group);
        group.sendAssignment();
        group.createCollection(group.nodes.getFirst());
        ReplicationIT.awaitAllInSync(group);
        return group;
    }
}
