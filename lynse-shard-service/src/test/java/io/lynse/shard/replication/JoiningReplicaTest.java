package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Report;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests a replica that returns while clients keep writing. A is the primary, and the test simulates
 * replica B.
 */
class JoiningReplicaTest {

    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final MemberImage A = new MemberImage("http://a", new NodeId("a"));
    private static final MemberImage B = new MemberImage("http://b", new NodeId("b"));
    private static final Fence FENCE = new Fence(GROUP, new Epoch(1));
    private static final Effect PROPOSED =
            new Effect.Propose(new Command.MarkActive(GROUP, B, FENCE.epoch(), 1));
    private static final Duration TICK = Duration.ofMillis(50);
    private static final int WRITES_PER_TICK = 10;

    private record EmptyPayload() implements Payload {}

    private final MemberCore a = primary();
    private long now;
    private long written;

    @Test
    void replicaJoinsUnderContinuousWrites() {
        for (int tick = 0; tick < 12; tick++) {
            for (int write = 0; write < WRITES_PER_TICK; write++) {
                write();
                if (acknowledge(written - 2).contains(PROPOSED)) {
                    assertThat(committed(write())).as("commits now wait for the replica").isEmpty();
                    return;
                }
            }
            tick();
        }
        throw new AssertionError(
                "A replica that lags by two entries was never proposed for the in-sync set");
    }

    @Test
    void writesDoNotWaitForReplicaThatIsFarBehind() {
        for (int missed = 0; missed < 100; missed++) write();
        for (int tick = 0; tick < 6; tick++) tick();
        for (int tick = 0; tick < 40; tick++) {
            for (int write = 0; write < WRITES_PER_TICK; write++) {
                assertThat(committed(write())).containsExactly(new Lsn(written));
                acknowledge(written / 2);
            }
            tick();
        }
    }

    /** The replica is nearly caught up, and then its disk hangs. */
    @Test
    void writesResumeWhenJoiningReplicaStalls() {
        for (long behind = 0; behind < 3; behind++) write();
        tick();
        acknowledge(0);
        acknowledge(2);
        assertThat(committed(write())).isEmpty();
        var released = new ArrayList<Effect>();
        for (int tick = 0; tick < 6; tick++) released.addAll(tick());
        assertThat(committed(released)).containsExactly(new Lsn(written));
        assertThat(committed(write())).containsExactly(new Lsn(written));
    }

    private List<Effect> write() {
        written++;
        on(
                new Event.Write(
                        written,
                        FENCE,
                        null,
                        new EmptyPayload(),
                        1,
                        Duration.ofMinutes(1).toNanos()));
        return on(new Event.Fsynced(new Lsn(written)));
    }

    private List<Effect> acknowledge(long durable) {
        Lsn upTo = new Lsn(Math.max(0, durable));
        return on(new Event.Received(B, new Ack(FENCE, 1, upTo, upTo.next(), 0)));
    }

    private List<Effect> tick() {
        now += TICK.toNanos();
        return on(new Event.Tick());
    }

    private static List<Lsn> committed(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Apply.class::isInstance)
                .map(effect -> ((Effect.Apply) effect).upTo())
                .toList();
    }

    private List<Effect> on(Event event) {
        return a.on(event, now);
    }

    private static MemberCore primary() {
        var core =
                new MemberCore(
                        ReplicationSettings.DEFAULT,
                        new NodeId("a"),
                        PersistentState.NEW,
                        MemberLog.Recovered.EMPTY,
                        0);
        var replica =
                new GroupView.Replica(
                        new GroupView.Member(B.uri(), B.nodeId()), ReplicaState.STALE);
        core.on(
                new Event.ViewReceived(
                        new GroupView(
                                "c",
                                GROUP,
                                FENCE.epoch(),
                                1,
                                1,
                                new GroupView.Member(A.uri(), A.nodeId()),
                                List.of(replica),
                                "",
                                List.of(),
                                Durability.DEFAULT),
                        A.uri()),
                0);
        core.on(new Event.Received(B, new Report(FENCE, 1, EpochHistory.EMPTY, Lsn.NONE)), 0);
        return core;
    }
}
