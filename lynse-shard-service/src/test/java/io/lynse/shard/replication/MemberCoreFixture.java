package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Base class for tests that drive one member event by event and simulate its peers. */
abstract class MemberCoreFixture {

    static final ShardGroupId GROUP = new ShardGroupId("sg0");
    static final MemberImage A = new MemberImage("http://a", new NodeId("a"));
    static final MemberImage B = new MemberImage("http://b", new NodeId("b"));
    static final MemberImage C = new MemberImage("http://c", new NodeId("c"));
    static final Epoch E1 = new Epoch(1);
    static final Epoch E2 = new Epoch(2);
    static final Fence F1 = new Fence(GROUP, E1);
    static final Fence F2 = new Fence(GROUP, E2);
    static final long SECOND = 1_000_000_000L;
    static final RequestKey W = new RequestKey(1, 1);

    record Text(String text) implements Payload {}

    record Done() implements Outcome {}

    long now;

    List<Effect> on(MemberCore core, Event event) {
        var effects = new ArrayList<>(core.on(event, now));
        effects.removeIf(effect -> effect instanceof Effect.LogMessage);
        return effects;
    }

    MemberCore primary(ReplicaState stateOfB) {
        return primary(stateOfB, Durability.DEFAULT);
    }

    MemberCore primary(ReplicaState stateOfB, Durability durability) {
        var core =
                new MemberCore(
                        ReplicationSettings.DEFAULT,
                        new NodeId("a"),
                        PersistentState.NEW,
                        MemberLog.Recovered.EMPTY,
                        now);
        assertThat(on(core, new Event.ViewReceived(view(E1, 1, stateOfB, 1, durability), A.uri())))
                .contains(new Effect.Send(B, new Hello(F1, 1, B)));
        return core;
    }

    /** Returns B as a follower on a running stream from A. */
    MemberCore follower() {
        var core =
                new MemberCore(
                        ReplicationSettings.DEFAULT,
                        new NodeId("b"),
                        PersistentState.NEW,
                        MemberLog.Recovered.EMPTY,
                        now);
        on(core, new Event.ViewReceived(view(E1, 1, ReplicaState.ACTIVE), B.uri()));
        on(core, from(A, new Hello(F1, 1, B)));
        assertThat(on(core, from(A, new Accept(F1, 1, Lsn.NONE, Lsn.NONE))))
                .contains(new Effect.Send(A, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        return core;
    }

    void reconcile(MemberCore a, long stream) {
        on(a, from(B, new Report(F1, stream, EpochHistory.EMPTY, Lsn.NONE)));
    }

    static Event.Write write(long request, RequestKey id) {
        return new Event.Write(
                request,
                new Fence(GROUP, E1),
                id,
                new Text("x"),
                1,
                Duration.ofMinutes(1).toNanos());
    }

    static Event.Read unconfirmedRead(String group) {
        return new Event.Read(
                1, new Fence(new ShardGroupId(group), E1), Event.Consistency.UNCONFIRMED, SECOND);
    }

    static Event.Received from(MemberImage member, ReplicationMessage message) {
        return new Event.Received(member, message);
    }

    static Frame frame(long lsn) {
        return new Frame(
                F1, 1, lsn(lsn), E1, 0, true, new RequestKey(9, lsn), new Text("x"), Lsn.NONE);
    }

    static GroupView view(Epoch epoch, long metaEpoch, ReplicaState stateOfB) {
        return view(epoch, metaEpoch, stateOfB, 1, Durability.DEFAULT);
    }

    static GroupView view(
            Epoch epoch,
            long metaEpoch,
            ReplicaState stateOfB,
            long version,
            Durability durability) {
        return new GroupView(
                "c",
                GROUP,
                epoch,
                metaEpoch,
                version,
                new GroupView.Member(A.uri(), A.nodeId()),
                List.of(new GroupView.Replica(new GroupView.Member(B.uri(), B.nodeId()), stateOfB)),
                "",
                List.of(),
                durability);
    }

    static ShardGroupImage group(long version, ReplicaState ofB) {
        return new ShardGroupImage(GROUP, A, E1, version, List.of(new ReplicaImage(B, ofB)));
    }

    static Lsn lsn(long value) {
        return new Lsn(value);
    }
}
