package io.lynse.coordinator.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.restore.GroupRestorePolicy.MemberData;
import io.lynse.coordinator.restore.GroupRestorePolicy.RestoreStep;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class GroupRestorePolicyTest {
    private static final Lsn CHECKPOINT = new Lsn(40);
    private static final MemberImage B = member("b", "b");
    private static final MemberImage NEW_A = member("a", "new");
    // The primary a was wiped, and the replicas b and c are stale.
    private static final ShardGroupImage GROUP = group(member("a", "a"), B, member("c", "c"));

    @Test
    void anEmptyReplicaIsPreferredToANewNodeAtThePrimarysAddress() {
        assertThat(
                        decide(
                                GROUP,
                                Map.of("a", empty("new"), "b", empty("b"), "c", empty("unbound")),
                                false))
                .isEqualTo(new RestoreStep.Fill(B));
    }

    @Test
    void theOnlyMemberIsRestoredUnderItsNewId() {
        assertThat(decide(group(member("a", "a")), Map.of("a", empty("new")), false))
                .isEqualTo(new RestoreStep.Fill(NEW_A));
    }

    @Test
    void aMemberWithIntactDataForbidsTheRestoreEvenIfLossIsAccepted() {
        for (long lsn : new long[] {39, 41}) {
            assertThat(
                            decide(
                                    GROUP,
                                    Map.of(
                                            "a",
                                            empty("new"),
                                            "b",
                                            data("b", lsn, DataIntegrity.INTACT)),
                                    true))
                    .isInstanceOf(RestoreStep.Forbidden.class);
        }
    }

    @Test
    void anEmptyWorkingPrimaryForbidsTheRestore() {
        var serving = new MemberData(new NodeId("a"), Lsn.NONE, DataIntegrity.INTACT, true, true);
        assertThat(decide(GROUP, Map.of("a", serving, "b", empty("b")), true))
                .isInstanceOf(RestoreStep.Forbidden.class);
    }

    @Test
    void anUnreachableOrCorruptMemberNeedsConsent() {
        for (Map<String, MemberData> members :
                List.of(
                        Map.of("a", empty("new"), "b", empty("b")),
                        Map.of(
                                "a",
                                empty("new"),
                                "b",
                                empty("b"),
                                "c",
                                data("c", 50, DataIntegrity.CORRUPT)),
                        Map.of(
                                "a",
                                empty("new"),
                                "b",
                                empty("b"),
                                "c",
                                data("c", 0, DataIntegrity.LOST)))) {
            assertThat(decide(GROUP, members, false)).isInstanceOf(RestoreStep.Forbidden.class);
            assertThat(decide(GROUP, members, true)).isEqualTo(new RestoreStep.Fill(B));
        }
    }

    @Test
    void oneRefusalStatesTheLossOfAMemberAndOfAResharding() {
        assertThat(
                        GroupRestorePolicy.decide(
                                GROUP, Map.of("b", empty("b")), CHECKPOINT, "db/rows", false, null))
                .isInstanceOfSatisfying(
                        RestoreStep.Forbidden.class,
                        refusal -> assertThat(refusal.reason()).contains("c does not", "db/rows"));
    }

    @Test
    void anInterruptedRestoreContinuesOnTheMemberThatHasTheCheckpoint() {
        assertThat(
                        decide(
                                GROUP,
                                Map.of(
                                        "a",
                                        data("new", 40, DataIntegrity.INTACT),
                                        "b",
                                        empty("b"),
                                        "c",
                                        empty("c")),
                                false))
                .isEqualTo(new RestoreStep.Fill(NEW_A));
    }

    @Test
    void aRunningTransferKeepsItsMember() {
        assertThat(
                        GroupRestorePolicy.decide(
                                GROUP,
                                Map.of("b", empty("b"), "c", empty("c")),
                                CHECKPOINT,
                                null,
                                true,
                                "b"))
                .isEqualTo(new RestoreStep.Fill(B));
    }

    @Test
    void aRestoredClusterKeepsItsPlannedPrimaryAndNeedsNoConsent() {
        ShardGroupImage planned = group(new MemberImage("a", ShardGroupImage.AWAITING_RESTORE), B);
        assertThat(decide(planned, Map.of("a", empty("new"), "b", empty("b")), false))
                .isEqualTo(new RestoreStep.Fill(NEW_A));
        assertThat(decide(planned, Map.of("b", empty("b")), false))
                .isEqualTo(new RestoreStep.Fill(B));
    }

    @Test
    void withoutABoundEmptyMemberNothingIsFilled() {
        assertThat(decide(GROUP, Map.of(), true)).isEqualTo(new RestoreStep.NoEmptyMember());
        assertThat(decide(GROUP, Map.of("b", empty("unbound")), true))
                .isEqualTo(new RestoreStep.AwaitBinding());
    }

    private static RestoreStep decide(
            ShardGroupImage group, Map<String, MemberData> members, boolean lossAccepted) {
        return GroupRestorePolicy.decide(group, members, CHECKPOINT, null, lossAccepted, null);
    }

    private static MemberData empty(String node) {
        return data(node, 0, DataIntegrity.INTACT);
    }

    private static MemberData data(String node, long lsn, DataIntegrity integrity) {
        return new MemberData(new NodeId(node), new Lsn(lsn), integrity, false, false);
    }

    private static MemberImage member(String uri, String node) {
        return new MemberImage(uri, new NodeId(node));
    }

    private static ShardGroupImage group(MemberImage primary, MemberImage... replicas) {
        return new ShardGroupImage(
                new ShardGroupId("sg0"),
                primary,
                new Epoch(7),
                1,
                Stream.of(replicas)
                        .map(each -> new ReplicaImage(each, ReplicaState.STALE))
                        .toList());
    }
}
