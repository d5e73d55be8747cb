package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatTest extends MemberCoreFixture {

    private static final long MILLI = 1_000_000;

    @ParameterizedTest
    @CsvSource({"0, 250", "17, 250", "249, 250", "250, 500", "-260, -250"})
    void idlePrimariesSendHeartbeatsAtTheSameTimes(long startMillis, long heartbeatMillis) {
        now = startMillis * MILLI;
        MemberCore a = idlePrimary();
        now = a.nextTickNanos(now);
        assertThat(now).isEqualTo(heartbeatMillis * MILLI);
        assertThat(on(a, new Event.Tick()))
                .containsExactly(new Effect.Send(B, new Commit(F1, 1, Lsn.NONE)));
        assertThat(a.nextTickNanos(now)).isEqualTo(now + 250 * MILLI);
    }

    @Test
    void replicaThatMissesAWriteTimesOutBetweenHeartbeats() {
        MemberCore a = idlePrimary();
        now = 10 * MILLI;
        on(a, write(1, W));
        tickUntil(a, Effect.Propose.class);
        assertThat(now).isEqualTo(1050 * MILLI);
    }

    @Test
    void followerProbesASilentPrimaryBetweenHeartbeats() {
        now = 10 * MILLI;
        MemberCore b = follower();
        assertThat(b.nextTickNanos(now)).isEqualTo(250 * MILLI);
        tickUntil(b, Effect.Send.class);
        assertThat(now).isEqualTo(550 * MILLI);
    }

    @Test
    void followerRespondsToAHeartbeatButNotToTheCommitOfAnAcknowledgedEntry() {
        MemberCore b = follower();
        var ack = new Effect.Send(A, new Ack(F1, 1, lsn(1), lsn(2), 0));
        on(b, from(A, frame(1)));
        assertThat(on(b, new Event.Fsynced(lsn(1)))).containsExactly(ack);
        Event commit = from(A, new Commit(F1, 1, lsn(1)));
        assertThat(on(b, commit)).containsExactly(new Effect.Apply(lsn(1)));
        assertThat(on(b, commit)).containsExactly(ack);
    }

    private MemberCore idlePrimary() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        return a;
    }

    private void tickUntil(MemberCore core, Class<? extends Effect> expected) {
        do {
            now = core.nextTickNanos(now);
        } while (on(core, new Event.Tick()).stream().noneMatch(expected::isInstance)
                && now < 10 * SECOND);
    }
}
