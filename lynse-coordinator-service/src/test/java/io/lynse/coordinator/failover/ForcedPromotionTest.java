package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;

class ForcedPromotionTest {

    private static final MemberImage A = member("a");
    private static final MemberImage B = member("b");
    private static final MemberImage UNBOUND = new MemberImage("http://c:1", null);
    private static final Epoch E8 = new Epoch(8);

    private final ForcedPromotion forced =
            ForcedPromotion.of(
                    new ShardGroupImage(
                            new ShardGroupId("sg0"),
                            B,
                            E8,
                            12,
                            List.of(
                                    new ReplicaImage(UNBOUND, ReplicaState.STALE),
                                    new ReplicaImage(A, ReplicaState.STALE))));

    @Test
    void isConfirmedWhenEveryBoundMemberHasSeenTheEpoch() {
        assertThat(forced.unconfirmed()).containsExactlyInAnyOrder(A, B);
        assertThat(forced.withReport(B, E8).isConfirmedByAll()).isFalse();
        assertThat(forced.withReport(B, E8).withReport(A, new Epoch(9)).isConfirmedByAll())
                .isTrue();
    }

    @Test
    void olderEpochOrDifferentNodeDoesNotConfirm() {
        assertThat(
                        forced.withReport(A, new Epoch(7))
                                .withReport(new MemberImage(A.uri(), new NodeId("other")), E8))
                .isEqualTo(forced);
    }

    @Test
    void auditSummaryNamesUnconfirmedMembers() {
        assertThat(forced.withReport(B, E8).auditSummary())
                .isEqualTo(
                        "shard group sg0: http://b:1 (node node-b) was force-promoted to epoch 8;"
                                + " writes that it lacks are lost, as are writes that these members"
                                + " acknowledge before they see the new epoch: http://a:1 (node"
                                + " node-a)");
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name + ":1", new NodeId("node-" + name));
    }
}
