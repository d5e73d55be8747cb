package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.coordinator.status.NodeState;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.Role;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

class StallDetectorTest {
    private final ModelCluster cluster = new ModelCluster(1, 3, "a", "b", "c");
    private final PlacedMember inSync = cluster.view().members().getLast();
    private final PlacedMember lagging =
            new PlacedMember(
                    inSync.group(),
                    inSync.uri(),
                    inSync.serial(),
                    inSync.host(),
                    false,
                    false,
                    true,
                    false);
    private final StallDetector detector = new StallDetector();

    private NodeStatus status(NodeState state, long lsn, @Nullable RebuildProgress rebuild) {
        var report =
                new NodeReport(
                        new NodeId("c"),
                        "1",
                        "c1",
                        "sg0",
                        Epoch.NONE,
                        Epoch.NONE,
                        false,
                        Role.REPLICA,
                        new Lsn(lsn),
                        Lsn.NONE,
                        0,
                        0,
                        DataIntegrity.INTACT,
                        Duration.ZERO,
                        false,
                        false,
                        Duration.ZERO,
                        false,
                        "",
                        rebuild,
                        null,
                        Map.of(),
                        0,
                        Epoch.NONE,
                        false,
                        FormatLevel.STREAMS.number(),
                        false,
                        null,
                        List.of(),
                        Set.of(),
                        0,
                        CredentialStatus.UNKNOWN,
                        null,
                        null,
                        List.of(),
                        null,
                        Duration.ZERO,
                        List.of(),
                        "");
        return new NodeStatus(
                cluster.view().image().group(inSync.group()).members().getLast(),
                state,
                "",
                false,
                report,
                "");
    }

    private boolean stalledAt(long lsn, @Nullable RebuildProgress rebuild) {
        return detector.isStalled(lagging, status(NodeState.HEALTHY, lsn, rebuild), true);
    }

    private boolean stalledWhenUnchanged(PlacedMember member, NodeState state, boolean repairable) {
        detector.isStalled(member, status(state, 5, null), repairable);
        return detector.isStalled(member, status(state, 5, null), repairable);
    }

    @Test
    void aLaggingMemberIsStalledOnlyWhileItsLogDoesNotAdvance() {
        assertThat(List.of(stalledAt(5, null), stalledAt(5, null), stalledAt(6, null)))
                .containsExactly(false, true, false);
    }

    @Test
    void aRebuildIsStalledIfItReportsAProblemButNotWhileItVerifies() {
        var verifying = new RebuildProgress("verifying", 9, 9, "");
        assertThat(stalledAt(5, new RebuildProgress("fetching", 0, 9, "no space"))).isTrue();
        assertThat(stalledAt(5, new RebuildProgress("fetching", 4, 9, ""))).isFalse();
        assertThat(List.of(stalledAt(5, verifying), stalledAt(5, verifying))).containsOnly(false);
    }

    @Test
    void idleUnrepairableAndForeignMembersAreNeverStalled() {
        assertThat(stalledWhenUnchanged(inSync, NodeState.HEALTHY, true)).isFalse();
        assertThat(stalledWhenUnchanged(lagging, NodeState.HEALTHY, false)).isFalse();
        assertThat(stalledWhenUnchanged(lagging, NodeState.OTHER_CLUSTER, true)).isFalse();
        assertThat(stalledWhenUnchanged(lagging, NodeState.OTHER_GROUP, true)).isFalse();
    }

    @Test
    void onlyAFormingGroupGivesUpAPrimaryThatLostItsDisk() {
        PlacementView view =
                new ModelCluster(1, 1, "a")
                        .growing()
                        .join("b")
                        .step()
                        .breakMembers("a")
                        .breakMembers("b")
                        .view();
        NodeStatus wiped = status(NodeState.OTHER_NODE, 0, null);

        assertThat(view.members())
                .filteredOn(member -> detector.isStalled(member, wiped, false))
                .extracting(PlacedMember::group)
                .containsExactly(view.image().formingGroups().getFirst().id());
    }
}
