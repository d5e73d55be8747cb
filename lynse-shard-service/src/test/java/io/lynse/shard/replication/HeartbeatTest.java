package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class HeartbeatTest extends MemberCoreFixture {

    private static final long MILLI = 1_000_000;
    private static final Commit IDLE_HEARTBEAT = new Commit(F1, 1, Lsn.NONE, true);
    private static final Ack IDLE_ACK = new Ack(F1, 1, Lsn.NONE, lsn(1), 0, true);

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

    @ParameterizedTest
    @CsvSource({"true, 10", "false, 40"})
    void primaryUsesTheIdleIntervalOnlyIfTheReplicaAcceptsIt(boolean accepts, int heartbeats) {
        MemberCore a = idlePrimary();
        assertThat(exchangeHeartbeats(a, accepts, 5 * SECOND)).isEqualTo(20);
        assertThat(exchangeHeartbeats(a, accepts, 15 * SECOND)).isEqualTo(heartbeats);
    }

    @Test
    void firstWriteToAnIdleGroupHasTheNormalTimeout() {
        MemberCore a = idlePrimary();
        exchangeHeartbeats(a, true, 6 * SECOND);
        assertThat(on(a, write(1, W))).hasAtLeastOneElementOfType(Effect.Append.class);
        tickUntil(a, Effect.Propose.class);
        assertThat(now).isEqualTo(7 * SECOND);
    }

    @ParameterizedTest
    @CsvSource({"true, 9000", "false, 9750"})
    void silentIdleReplicaIsMarkedStale(boolean refused, long staleAtMillis) {
        MemberCore a = idlePrimary();
        exchangeHeartbeats(a, true, 6 * SECOND);
        if (refused) on(a, new Event.ConnectionRefused(B));
        tickUntil(a, Effect.Propose.class);
        assertThat(now).isEqualTo(staleAtMillis * MILLI);
    }

    @Test
    void idleFollowerTicksOncePerSecondAndSendsNoProbe() {
        MemberCore b = follower();
        for (int second = 0; second < 3; second++) {
            now += 10 * MILLI;
            assertThat(on(b, from(A, IDLE_HEARTBEAT)))
                    .containsExactly(new Effect.Send(A, IDLE_ACK));
            now = b.nextTickNanos(now);
            assertThat(on(b, new Event.Tick())).isEmpty();
            assertThat(b.nextTickNanos(now)).isEqualTo((second + 2) * SECOND);
        }
    }

    @ParameterizedTest
    @CsvSource({"500, 0", "1000, 250", "1250, 1250", "3000, 3000"})
    void idleFollowerReportsTheWholeSilenceOnceAHeartbeatIsOverdue(
            long elapsedMillis, long reportedMillis) {
        MemberCore b = follower();
        on(b, from(A, IDLE_HEARTBEAT));
        assertThat(b.report(elapsedMillis * MILLI).sincePrimaryContact())
                .isEqualTo(Duration.ofMillis(reportedMillis));
    }

    @Test
    void idleFollowerConfirmsAReadJustBeforeTheNextHeartbeat() {
        MemberCore b = follower();
        on(b, from(A, IDLE_HEARTBEAT));
        now = 1010 * MILLI;
        assertThat(on(b, new Event.Read(1, F1, Event.Consistency.DEFAULT, 2 * SECOND)))
                .containsExactly(new Effect.Send(A, new ReplicationMessage.ReadRequest(F1, 1, 1)));
    }

    @Test
    void idleHeartbeatAfterARefusedConnectionDoesNotDelayTheProbe() {
        MemberCore b = follower();
        on(b, new Event.ConnectionRefused(A));
        on(b, from(A, IDLE_HEARTBEAT));
        tickUntil(b, Effect.Send.class);
        assertThat(now).isEqualTo(500 * MILLI);
    }

    /** Acknowledges the heartbeat of every tick, and returns the number of ticks. */
    private int exchangeHeartbeats(MemberCore primary, boolean acceptsIdle, long untilNanos) {
        int ticks = 0;
        while (now < untilNanos) {
            now = primary.nextTickNanos(now);
            boolean idle = now >= ReplicationSettings.DEFAULT.idleDelay().toNanos();
            assertThat(on(primary, new Event.Tick()))
                    .containsExactly(new Effect.Send(B, new Commit(F1, 1, Lsn.NONE, idle)));
            on(primary, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0, idle && acceptsIdle)));
            ticks++;
        }
        return ticks;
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
