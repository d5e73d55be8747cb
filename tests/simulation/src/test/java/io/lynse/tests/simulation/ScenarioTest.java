package io.lynse.tests.simulation;

import static io.lynse.tests.simulation.World.SECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.tests.oracle.Violation;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

/**
 * Scripted fault sequences that random seeds rarely reach. Unlike a seed, a script stays valid when
 * the protocol changes. The simulator checks its invariants after every event, and throws a {@link
 * Violation} if one is violated.
 */
class ScenarioTest {

    private Simulation cluster = Simulation.scripted(2, 0);

    @Test
    void aPrimaryOnAnOldDiskWaitsForItsReplicaAndLosesNothing() {
        SimDisk old = copyOfPrimaryDisk();
        cluster.runFor(2 * SECOND);

        restorePrimaryWhileReplicaIsDown(old);

        assertThat(node(0).leading()).isNull();
        node(1).start();
        assertThat(cluster.heal()).containsExactly(group());
        assertThat(group().primary()).isSameAs(node(1));
    }

    @Test
    void aPrimaryOnADiskFromAnEarlierEpochDoesNotResumeTheCurrentEpoch() {
        SimDisk old = copyOfPrimaryDisk();
        cluster.stopClients();
        cluster.runFor(SECOND);
        node(0).crash();
        node(0).start();
        cluster.runFor(3 * SECOND);
        assertThat(node(0).leading()).isNotNull();
        assertThat(group().image().epoch()).isGreaterThan(old.state.ledEpoch());

        restorePrimaryWhileReplicaIsDown(old);

        assertThat(node(0).leading()).isNull();
        node(1).start();
        assertThat(cluster.heal()).containsExactly(group());
    }

    @Test
    void aPrimaryBelowTheFloorIsNotPromotedAndAForcedPromotionResetsTheFloor() {
        SimDisk old = copyOfPrimaryDisk();
        cluster.runFor(2 * SECOND);
        node(1).crash();
        cluster.runFor(2 * SECOND);
        assertThat(group().image().activeMembers()).containsExactly(node(0).identity());

        restorePrimaryWhileReplicaIsDown(old);
        node(1).start();
        cluster.runFor(5 * SECOND);

        assertThat(node(0).leading()).isNull();
        assertThat(node(1).disk.last()).isGreaterThan(old.last());
        forcePromote(node(1));
        assertThat(group().image().floorLsn().value()).isZero();
        assertThat(cluster.heal()).containsExactly(group());
    }

    @Test
    void deadReplicaOfIdleGroupIsMarkedStaleSoRestartedPrimaryIsPromoted() {
        cluster.runFor(6 * SECOND);
        cluster.stopClients();
        cluster.runFor(10 * SECOND);
        node(1).crash();
        cluster.runFor(3 * SECOND);
        assertThat(group().image().activeMembers()).containsExactly(node(0).identity());

        node(0).crash();
        node(0).start();
        cluster.runFor(3 * SECOND);

        assertThat(node(0).leading()).isNotNull();
    }

    @Test
    void aRestartedReplicaDoesNotWaitForAPrimaryWhoseDiskWasWiped() {
        cluster.runFor(6 * SECOND);
        List.of(node(0), node(1)).forEach(SimNode::crash);
        node(0).wipe();
        List.of(node(0), node(1)).forEach(SimNode::start);

        assertThat(cluster.heal()).containsExactly(group());
        assertThat(group().primary()).isSameAs(node(1));
    }

    /**
     * One directory is copied to the same address twice. The second copy has the identity of an
     * in-sync member.
     */
    @Test
    void aSecondCopyOfAnAdoptedDiskIsTreatedAsAnOldDiskOfThatMember() {
        cluster.runFor(6 * SECOND);
        SimDisk source = node(1).disk.copyAs(new NodeId("adopted"));
        startOn(node(1), source.copy(), false);
        cluster.runFor(5 * SECOND);
        assertThat(group().image().activeMembers()).contains(node(1).identity());
        assertThat(node(1).hasHeld(source.node)).isTrue();

        node(0).crash();
        startOn(node(1), source.copy(), true);
        cluster.runFor(10 * SECOND);

        assertThat(node(1).leading()).isNull();
        node(0).start();
        assertThat(cluster.heal()).containsExactly(group());
    }

    /**
     * If the copy joined the other group, the source node would be rejected as a copy of it and
     * would never catch up.
     */
    @Test
    void aDiskOfAnotherGroupDoesNotJoinAndDoesNotBlockItsOriginal() {
        cluster = Simulation.scripted(2, 2);
        cluster.runFor(6 * SECOND);
        SimNode original = cluster.groups.get(1).nodes.get(1);
        MemberImage before = node(1).identity();
        original.crash();
        SimDisk unbound = original.disk.copyAs(original.nextId());
        startOn(node(1), unbound.copy(), false);
        cluster.runFor(3 * SECOND);
        assertThat(group().image().members()).contains(before);

        startOn(original, unbound, false);
        cluster.runFor(5 * SECOND);

        assertThat(original.group.image().activeMembers()).contains(original.identity());
    }

    /**
     * After two forced promotions, the second candidate holds entries that only the first history
     * committed.
     */
    @Test
    void forcedCandidateMayServeItsOwnBranchBeforeItIsPrimary() {
        cluster = Simulation.scripted(3, 0);
        cluster.runFor(6 * SECOND);
        node(2).crash();
        cluster.runFor(5 * SECOND);
        node(1).failDisk();
        long applied = node(1).applied();
        node(0).crash();
        node(2).start();
        forcePromote(node(2));
        assertThat(node(2).disk.last()).isLessThan(applied);
        forcePromote(node(1));
        assertThat(node(1).leading()).isNull();

        Oracle oracle = group().oracle;
        long epoch = group().image().epoch().value();
        assertThat(oracle.checkRead(0, applied, node(1).rows().value(0), epoch, oracle.readStart()))
                .isEqualTo(Oracle.Freshness.LOST_BRANCH);

        startOn(node(1), node(1).disk, false);
        node(0).start();
        assertThat(cluster.heal()).containsExactly(group());
    }

    private SimDisk copyOfPrimaryDisk() {
        cluster.runFor(6 * SECOND);
        assertThat(group().image().activeMembers())
                .containsExactly(node(0).identity(), node(1).identity());
        return node(0).disk.copy();
    }

    private void restorePrimaryWhileReplicaIsDown(SimDisk old) {
        List.of(node(0), node(1)).forEach(SimNode::crash);
        cluster.runFor(DiskFaults.RESTORE_TIME);
        startOn(node(0), old, true);
        cluster.runFor(10 * SECOND);
    }

    private static void startOn(SimNode node, SimDisk disk, boolean isOldCopy) {
        node.crash();
        node.replaceDisk(disk, isOldCopy);
        node.start();
    }

    private void forcePromote(SimNode candidate) {
        Objects.requireNonNull(cluster.leader()).forcePromote(group(), candidate.identity());
        cluster.runFor(SECOND / 5);
        assertThat(group().primary()).isSameAs(candidate);
    }

    private SimGroup group() {
        return cluster.groups.getFirst();
    }

    private SimNode node(int index) {
        return group().nodes.get(index);
    }
}
