package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.ReadRequest;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests when a primary tells its replicas of a commit. */
class CommitAnnouncementTest extends MemberCoreFixture {

    @Test
    void aSingleWriteIsAnnouncedAtOnce() {
        MemberCore a = primaryWithWrites(1);

        assertThat(acknowledge(a, 1)).contains(commit(1));
    }

    @Test
    void concurrentWritesShareOneAnnouncement() {
        MemberCore a = primaryWithWrites(3);

        assertThat(acknowledge(a, 1)).containsExactly(new Effect.Apply(lsn(1)));
        assertThat(acknowledge(a, 2)).containsExactly(new Effect.Apply(lsn(2)));
        assertThat(acknowledge(a, 3)).contains(commit(3));
    }

    @Test
    void aHeartbeatAnnouncesTheCommitBeforeAStalledEntry() {
        MemberCore a = primaryWithWrites(2);
        acknowledge(a, 1);

        now += ReplicationSettings.DEFAULT.heartbeat().toNanos();

        assertThat(on(a, new Event.Tick())).contains(commit(1));
    }

    @Test
    void aLeaseHolderHearsOfEveryCommit() {
        MemberCore a = primaryWithWrites(2);
        on(a, new Event.LeasesEnabled());
        on(a, from(B, new ReadRequest(F1, 1, 1, true)));

        assertThat(acknowledge(a, 1)).contains(commit(1));
    }

    private MemberCore primaryWithWrites(int count) {
        MemberCore a = primary(ReplicaState.ACTIVE);
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        for (int i = 1; i <= count; i++) on(a, write(i, new RequestKey(1, i)));
        on(a, new Event.Fsynced(lsn(count)));
        return a;
    }

    private List<Effect> acknowledge(MemberCore a, long upTo) {
        return on(a, from(B, new Ack(F1, 1, lsn(upTo), lsn(upTo + 1), 0)));
    }

    private static Effect commit(long upTo) {
        return new Effect.Send(B, new Commit(F1, 1, lsn(upTo)));
    }
}
