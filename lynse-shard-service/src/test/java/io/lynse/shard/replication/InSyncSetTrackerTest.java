package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Tests proposals while a replica is down and the metadata is unavailable. */
class InSyncSetTrackerTest {

    private static final MemberImage A = new MemberImage("http://a", new NodeId("a"));
    private static final MemberImage B = new MemberImage("http://b", new NodeId("b"));

    private final InSyncSetTracker tracker =
            new InSyncSetTracker(ReplicationSettings.DEFAULT, Durability.DEFAULT, A, group(7), 0);
    private final Effects out = new Effects();

    @Test
    void logsRepeatedProposalOnce() {
        for (int second = 1; second <= 10; second++) {
            tracker.tick(B, Duration.ofSeconds(second).toNanos(), out);
        }
        assertThat(out.all()).filteredOn(effect -> effect instanceof Effect.Propose).hasSize(10);
        assertThat(logMessageCount()).isEqualTo(1);
        assertThat(tracker.onGroupRead(group(8)))
                .as("the version advanced, and B is still in sync")
                .isTrue();
        tracker.tick(B, Duration.ofSeconds(11).toNanos(), out);
        assertThat(logMessageCount()).isEqualTo(2);
    }

    @Test
    void proposesWhileTheClockIsNegative() {
        long start = -Duration.ofHours(1).toNanos();
        var negative =
                new InSyncSetTracker(
                        ReplicationSettings.DEFAULT, Durability.DEFAULT, A, group(7), start);
        negative.tick(B, start + ReplicationSettings.DEFAULT.retry().toNanos(), out);
        assertThat(out.all()).filteredOn(effect -> effect instanceof Effect.Propose).hasSize(1);
    }

    private long logMessageCount() {
        return out.all().stream().filter(effect -> effect instanceof Effect.LogMessage).count();
    }

    private static ShardGroupImage group(long version) {
        return new ShardGroupImage(
                new ShardGroupId("sg0"),
                A,
                new Epoch(3),
                version,
                List.of(new ReplicaImage(B, ReplicaState.ACTIVE)));
    }
}
