package io.lynse.coordinator.placement;

import static io.lynse.coordinator.placement.HostLiveness.DOWN;
import static io.lynse.coordinator.placement.HostLiveness.OUT;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.placement.FactorChange.Members;
import io.lynse.coordinator.placement.FactorChange.Minimum;
import io.lynse.metadata.Command;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the predicted effect of a factor with what the placement then does. */
class FactorChangeTest {

    /** Returns four groups of 100 bytes on three disks of 1,000 bytes. */
    private static ModelCluster abc(int factor) {
        return new ModelCluster(4, factor, "a", "b", "c").disks(1000, "a", "b", "c").sizes(100);
    }

    @ParameterizedTest(name = "{0} to {1}")
    @CsvSource({
        // from, to, added, removed, minimum at once, minimum in the end, node failures, disk losses
        "3, 2, 0, 4, 2, 2, 0, 1",
        "3, 1, 0, 8, 1, 1, 0, 0",
        "1, 2, 4, 0, 1, 2, 0, 1",
        "1, 3, 8, 0, 1, 2, 1, 2",
        "2, 3, 4, 0, 2, 2, 1, 2"
    })
    void thePlacementReachesThePredictedState(
            int from,
            int to,
            int added,
            int removed,
            int next,
            int target,
            int failures,
            int losses) {
        ModelCluster cluster = abc(from);

        FactorChange change = FactorChange.of(cluster.view(), to);

        assertThat(change.added()).isEqualTo(new Members(added, added * 100L));
        assertThat(change.removed()).isEqualTo(new Members(removed, removed * 100L));
        assertThat(change.minimum()).isEqualTo(new Minimum(Math.min(from, 2), next, target));
        assertThat(change.failuresToleratedByWrites()).isEqualTo(failures);
        assertThat(change.diskLossesTolerated()).isEqualTo(losses);
        assertThat(change.needsConfirmation()).isEqualTo(to < from);
        assertThat(minimum(cluster.factor(to))).isEqualTo(next);
        PlacementView view = cluster.converge().view();
        assertThat(view.members()).hasSize(4 * from + added - removed).allMatch(view::isReliable);
        assertThat(minimum(cluster)).isEqualTo(target);
    }

    @Test
    void aRaiseBeyondTheRunningNodesNeedsAConfirmation() {
        FactorChange change = FactorChange.of(abc(3).join("d").set("d", OUT).view(), 4);

        assertThat(change.fits()).isFalse();
        assertThat(change.needsConfirmation()).isTrue();
        assertThat(change.added().count()).isZero();
        assertThat(change.diskLossesTolerated()).isEqualTo(2);
    }

    @Test
    void aRaiseBeyondTheDisksNamesTheGroupsThatStayIncomplete() {
        ModelCluster cluster = abc(3).join("d").disks(250, "d");

        FactorChange change = FactorChange.of(cluster.view(), 4);

        assertThat(change.needsConfirmation()).isTrue();
        assertThat(change.groupsWithoutSpace())
                .hasSize(2)
                .hasSameSizeAs(PlacementPolicy.shortages(cluster.factor(4).converge().view()));
    }

    @Test
    void anOperatorsMinimumOfOneIsKept() {
        ModelCluster cluster = abc(2).apply(new Command.SetMinActiveMembers(1));

        assertThat(FactorChange.of(cluster.view(), 3).minimum()).isEqualTo(new Minimum(1, 1, 1));
        assertThat(minimum(cluster.factor(3).converge())).isOne();
    }

    @Test
    void aRaiseMustNotKeepADrainFromFinishing() {
        ModelCluster cluster = abc(2).drain("c");

        assertThat(FactorChange.obstacle(cluster.view(), 3)).isPresent();
        assertThat(FactorChange.obstacle(cluster.view(), 1)).isEmpty();
        assertThat(FactorChange.obstacle(cluster.join("d").view(), 3)).isEmpty();
    }

    @Test
    void aLowerFactorKeepsAResponsiveMemberWhileANodeIsDown() {
        ModelCluster cluster = abc(3).set("c", DOWN).failOver().factor(1).converge();

        PlacementView view = cluster.view();
        assertThat(view.image().groups().values()).allMatch(view::hasResponsivePrimary);
        view = cluster.set("c", OUT).converge().view();
        assertThat(view.members()).hasSize(4).allMatch(view::isReliable);
    }

    @Test
    void aLowerFactorEndsADrainThatHasCopiesInProgress() {
        ModelCluster cluster = abc(3).join("d").drain("a").step().step();
        assertThat(cluster.view().fills()).isNotEmpty();

        PlacementView view = cluster.factor(2).converge().view();

        assertThat(view.membersOn(cluster.host("a"))).isEmpty();
        assertThat(view.members()).hasSize(8).allMatch(view::isReliable);
    }

    private static int minimum(ModelCluster cluster) {
        return cluster.view().image().durability().minActiveMembers();
    }
}
