package io.lynse.shard.replication;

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
import java.util.Set;

/** Tests rule 2: the primary's in-sync set always contains the metadata's. */
class InSyncSetTest {

    static final MemberImage A = new MemberImage("http://a", new NodeId("a"));
    static final MemberImage B = new MemberImage("http://b", new NodeId("b"));
    static final InSyncSet ALONE = new InSyncSet(Set.of(A), 7, null);
    static final InSyncSet BOTH = new InSyncSet(Set.of(A, B), 7, null);

    @Test
    void addsMemberBeforeMetadataResponds() {
        assertThat(ALONE.withProposal(InSyncSet.Change.add(B)).contains(B)).isTrue();
    }

    @Test
    void keepsMemberUntilMetadataConfirmsRemoval() {
        assertThat(BOTH.withProposal(InSyncSet.Change.remove(B)).contains(B)).isTrue();
    }

    @Test
    void higherVersionResolvesPendingChange() {
        InSyncSet updated =
                BOTH.withProposal(InSyncSet.Change.remove(B))
                        .withMetadata(group(8, ReplicaState.STALE));
        assertThat(updated).isEqualTo(new InSyncSet(Set.of(A), 8, null));
    }

    @Test
    void sameVersionLeavesChangePending() {
        InSyncSet pending = ALONE.withProposal(InSyncSet.Change.add(B));
        assertThat(pending.withMetadata(group(7, ReplicaState.STALE))).isEqualTo(pending);
    }

    @Test
    void differentNodeIdAtSameAddressIsDifferentMember() {
        assertThat(BOTH.contains(new MemberImage("http://b", new NodeId("b2")))).isFalse();
    }

    private static ShardGroupImage group(long version, ReplicaState ofB) {
        return new ShardGroupImage(
                new ShardGroupId("sg0"),
                A,
                new Epoch(3),
                version,
                List.of(new ReplicaImage(B, ofB)));
    }
}
