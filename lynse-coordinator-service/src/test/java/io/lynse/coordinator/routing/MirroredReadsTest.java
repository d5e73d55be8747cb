package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The nodes are simulated, and background tasks run on the calling thread. */
class MirroredReadsTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final ShardGroupId SG1 = new ShardGroupId("sg1");
    private static final Duration QUICK = Duration.ofMillis(100);
    private static final MemberImage PRIMARY = member(1);
    private static final MemberImage REPLICA = member(2);
    private static final MemberImage STALE = member(3);
    private static final MemberImage OTHER_REPLICA = member(5);

    private final ShardClients shards = ShardClients.overChannels(FakeShard::channel);
    private final FakeFailureReports failureReports = new FakeFailureReports();
    private final InMemoryAuthority authority =
            new InMemoryAuthority(
                    ClusterImage.initial(
                            "cluster",
                            64,
                            Durability.DEFAULT,
                            List.of(
                                    new ShardGroupImage(
                                            SG0,
                                            PRIMARY,
                                            new Epoch(1),
                                            1,
                                            List.of(
                                                    new ReplicaImage(REPLICA, ReplicaState.ACTIVE),
                                                    new ReplicaImage(STALE, ReplicaState.STALE))),
                                    new ShardGroupImage(
                                            SG1,
                                            member(4),
                                            new Epoch(1),
                                            1,
                                            List.of(
                                                    new ReplicaImage(
                                                            OTHER_REPLICA,
                                                            ReplicaState.ACTIVE))))));
    private final NodeCaller caller = new NodeCaller(authority, shards, failureReports);
    private final AtomicLong now = new AtomicLong();
    private final MirroredReads mirrored = new MirroredReads(caller, Runnable::run, now::get);
    private final List<String> targets = new ArrayList<>();

    private static MemberImage member(int port) {
        return new MemberImage("http://127.0.0.1:" + port, new NodeId("node-" + port));
    }

    @AfterEach
    void close() {
        caller.close();
        shards.close();
    }

    private void offer() {
        mirrored.offer(
                List.of(SG0),
                QUICK,
                (node, fence, deadline) ->
                        targets.add(node.address().uri() + " " + fence.consistency()));
    }

    @Test
    void mirrorsOccasionalReadsToAnInSyncReplica() {
        for (int i = 0; i < 1000; i++) { // one per millisecond
            offer();
            now.addAndGet(Duration.ofMillis(1).toNanos());
        }
        assertThat(targets).hasSize(5).containsOnly(REPLICA.uri() + " UNCONFIRMED");
    }

    @Test
    void slowMirroredReadsAreLessFrequent() {
        for (int i = 0; i < 200; i++) { // over 20 s
            mirrored.offer(
                    List.of(SG0),
                    QUICK,
                    (node, fence, deadline) -> {
                        now.addAndGet(Duration.ofMillis(400).toNanos());
                        return targets.add("");
                    });
            now.addAndGet(Duration.ofMillis(100).toNanos());
        }
        assertThat(targets).hasSize(2);
    }

    @Test
    void slowReplicaDoesNotPauseOtherGroups() {
        offerToBothWhileTheFirstIsCold();
        now.addAndGet(Duration.ofMillis(200).toNanos());
        offerToBothWhileTheFirstIsCold();
        assertThat(targets)
                .containsExactly(REPLICA.uri(), OTHER_REPLICA.uri(), OTHER_REPLICA.uri());
    }

    @Test
    void pauseIsCapped() {
        offerToBothWhileTheFirstIsCold();
        now.addAndGet(Duration.ofSeconds(20).toNanos());
        offer();
        assertThat(targets).endsWith(REPLICA.uri() + " UNCONFIRMED");
    }

    @Test
    void aPauseEndsWhenAMemberComesBack() {
        offerToBothWhileTheFirstIsCold();
        authority.propose(
                new Command.MarkActive(SG0, STALE, new Epoch(1), 1),
                Deadline.after(Duration.ofMinutes(1)));
        targets.clear();
        offer();
        assertThat(targets).hasSize(1);
    }

    private void offerToBothWhileTheFirstIsCold() {
        mirrored.offer(
                List.of(SG0, SG1),
                QUICK,
                (node, fence, deadline) -> {
                    if (node.address().uri().equals(REPLICA.uri())) {
                        now.addAndGet(Duration.ofSeconds(1).toNanos());
                    }
                    return targets.add(node.address().uri());
                });
    }

    /** Mirrored reads on cold replicas would slow down primaries that share their machines. */
    @Test
    void doesNotMirrorSlowReads() {
        mirrored.offer(
                List.of(SG0), QUICK.plusMillis(1), (node, fence, deadline) -> targets.add(""));
        assertThat(targets).isEmpty();
    }

    @Test
    void skipsUnresponsiveReplicas() {
        failureReports.unresponsive().add(REPLICA.uri());
        offer();
        assertThat(targets).isEmpty();
    }

    @Test
    void ignoresFailuresAndKeepsMirroring() {
        mirrored.offer(
                List.of(SG0),
                QUICK,
                (node, fence, deadline) -> {
                    throw new LynseException(
                            new LynseError.Unavailable("shutting down", Duration.ofSeconds(1)));
                });
        now.addAndGet(Duration.ofMillis(200).toNanos());
        offer();
        assertThat(targets).hasSize(1);
    }
}
