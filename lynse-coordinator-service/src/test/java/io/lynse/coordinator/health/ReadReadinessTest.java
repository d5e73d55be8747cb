package io.lynse.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.wire.v1.ComparedRows;
import io.lynse.wire.v1.ProbeReply;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class ReadReadinessTest {
    private static final MemberImage A = new MemberImage("http://a:1", new NodeId("a"));
    private static final MemberImage B = new MemberImage("http://b:1", new NodeId("b"));
    private static final ShardGroupImage GROUP =
            new ShardGroupImage(
                    new ShardGroupId("sg0"),
                    A,
                    new Epoch(1),
                    1,
                    List.of(new ReplicaImage(B, ReplicaState.ACTIVE)));

    private final ClusterHealth health = new ClusterHealth();
    private long now;

    @Test
    void aMemberIsReadyAfterAHealthyProbe() {
        assertThat(health.isReadyForReads(GROUP, B, null)).isFalse();
        assertThat(isReadyAfter(reply())).isTrue();
    }

    @Test
    void aDrainingCorruptOrUnverifiedReplicaIsNotReady() {
        assertThat(isReadyAfter(reply().setDraining(true))).isFalse();
        assertThat(isReadyAfter(reply().setCopy("damaged"))).isFalse();
        assertThat(isReadyAfter(reply().setUnverified(true))).isFalse();
    }

    @Test
    void aReplicaWhoseRowsDifferIsNotReady() {
        probe(
                A,
                reply().setCanLead(true)
                        .setCompared(
                                ComparedRows.newBuilder()
                                        .setDifferingLsn(5)
                                        .addDiffering(B.uri())));
        assertThat(isReadyAfter(reply())).isFalse();
    }

    @Test
    void aReplicaThatHasNotAppliedOldEntriesIsNotReady() {
        probe(A, reply().setCanLead(true).setLastLsn(10).setCommittedLsn(10));
        assertThat(isReadyAfter(reply().setLastLsn(10).setCommittedLsn(8))).isTrue();
        now += Duration.ofSeconds(1).toNanos();
        assertThat(isReadyAfter(reply().setLastLsn(10).setCommittedLsn(9))).isFalse();
        assertThat(isReadyAfter(reply().setLastLsn(12).setCommittedLsn(10))).isTrue();
    }

    @Test
    void aReplicaOfAnOlderReleaseThanItsPrimaryIsNotReady() {
        probe(A, reply().setCanLead(true).setFormatLevel(8));
        assertThat(isReadyAfter(reply().setFormatLevel(7))).isFalse();
        assertThat(isReadyAfter(reply().setFormatLevel(8))).isTrue();
        assertThat(isReadyAfter(reply().setFormatLevel(9))).isTrue();
    }

    @Test
    void aColdIndexAffectsOnlyItsCollection() {
        assertThat(isReadyAfter(reply().addColdCollections(7))).isTrue();
        assertThat(health.isReadyForReads(GROUP, B, new CollectionId(7))).isFalse();
        assertThat(health.isReadyForReads(GROUP, B, new CollectionId(8))).isTrue();
    }

    @Test
    void anyMemberCanReportTheEventsInTheObjectStore() {
        probe(A, reply());
        assertThat(health.hasRemoteEventsSince(GROUP, Long.MIN_VALUE)).isFalse();

        probe(B, reply().setNewestRemoteEventNanos(0));
        assertThat(health.hasRemoteEventsSince(GROUP, 0)).isTrue();
        assertThat(health.hasRemoteEventsSince(GROUP, 1)).isFalse();
    }

    private boolean isReadyAfter(ProbeReply.Builder reply) {
        probe(B, reply);
        return health.isReadyForReads(GROUP, B, null);
    }

    private void probe(MemberImage member, ProbeReply.Builder reply) {
        reply.setNodeId(member.equals(A) ? "a" : "b")
                .setRole(member.equals(A) ? "primary" : "replica");
        var result = new ProbeResult.Responded(NodeReport.of(reply.build()), "");
        NodeStatus status = NodeStatus.of(member, result, false, "c", GROUP.id(), GROUP.epoch());
        health.put(status);
        health.recordReport(GROUP, status, now);
    }

    private static ProbeReply.Builder reply() {
        return ProbeReply.newBuilder().setClusterId("c").setGroup("sg0").setCopy("whole");
    }
}
