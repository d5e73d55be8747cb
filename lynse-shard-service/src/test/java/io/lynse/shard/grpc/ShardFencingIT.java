package io.lynse.shard.grpc;

import static io.lynse.shard.grpc.RunningShard.fence;
import static io.lynse.shard.grpc.RunningShard.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.row.RowId;
import io.lynse.wire.v1.CheckpointRequest;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ListCollectionsRequest;
import io.lynse.wire.v1.MemberRef;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.Replica;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tests fencing by primary epoch, coordinator lease and cluster id. */
class ShardFencingIT extends PromotedShard {

    @Test
    void rejectsEveryCallWithOldEpoch() {
        shard.promote(5);
        assertRejected(
                () -> add(4, List.of(RowId.of(1)), new float[][] {{1, 0}}),
                new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertRejected(
                () -> shard.stub().search(search(4, 1, 0)),
                new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertRejected(
                () -> read(4, request -> request.setHead(1)),
                new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertRejected(() -> describe(4), new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertRejected(
                () -> batch(4, new float[][] {{1, 0}}),
                new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertRejected(
                () ->
                        shard.stub()
                                .checkpoint(
                                        CheckpointRequest.newBuilder().setFence(fence(4)).build()),
                new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertRejected(
                () ->
                        shard.stub()
                                .listCollections(
                                        ListCollectionsRequest.newBuilder()
                                                .setFence(fence(4))
                                                .build()),
                new LynseError.StaleEpoch(new Epoch(4), new Epoch(5)));
        assertThat(shard.engine.lastLsn().value()).as("nothing was appended").isEqualTo(2);
        assertThat(shard.stub().probe(ProbeRequest.getDefaultInstance()).getStaleCalls())
                .isEqualTo(7);
    }

    @Test
    void newerEpochIsRejectedAndPersisted() throws IOException {
        var notYet =
                new LynseError.NotPrimary(
                        new ShardGroupId("sg0"), "this node has not adopted a view of epoch 6 yet");
        assertRejected(() -> add(6, List.of(RowId.of(1)), new float[][] {{1, 0}}), notYet);
        assertRejected(
                () -> add(1, List.of(RowId.of(1)), new float[][] {{1, 0}}),
                new LynseError.StaleEpoch(new Epoch(1), new Epoch(6)));
        restart();
        assertRejected(() -> describe(1), new LynseError.StaleEpoch(new Epoch(1), new Epoch(6)));
        assertThat(shard.promote(5).getCanLead()).isFalse();
        assertThat(shard.promote(6).getCanLead()).isTrue();
        assertThat(add(6, List.of(RowId.of(1)), new float[][] {{1, 0}}).hasRows()).isTrue();
    }

    @Test
    void restartedPrimaryServesReadsButWritesOnlyAfterPromotion() throws IOException {
        add(1, List.of(RowId.of(1)), new float[][] {{1, 0}});
        restart();
        ProbeReply restarted = shard.probe(view(1, 1));
        assertThat(restarted.getCanLead()).isFalse();
        assertThat(restarted.getRole()).isEqualTo("primary");
        assertThat(restarted.getLedEpoch()).isEqualTo(1);
        assertThat(restarted.getTrouble()).contains("must be promoted again");
        assertThat(describe(1).getRows()).isEqualTo(1);
        assertRejected(
                () -> add(1, List.of(RowId.of(2)), new float[][] {{1, 0}}),
                new LynseError.NotPrimary(
                        new ShardGroupId("sg0"),
                        "this node was restarted and must be promoted again"));

        ProbeReply promoted = shard.promote(2);
        assertThat(promoted.getCanLead()).isTrue();
        assertThat(promoted.getTrouble()).isEmpty();
        assertThat(promoted.getLastLsn()).isEqualTo(3);
        assertThat(promoted.getCommittedLsn()).isEqualTo(3);
        assertThat(promoted.getLargestStamp()).isEqualTo(77);
        assertThat(add(2, List.of(RowId.of(2)), new float[][] {{1, 0}}).hasRows()).isTrue();
    }

    @Test
    void probeFromAnotherClusterChangesNothing() {
        ProbeReply reply = shard.probe(view(9, 9).toBuilder().setClusterId("cluster-2").build());
        assertThat(reply.getClusterId()).isEqualTo("cluster-1");
        assertThat(reply.getCanLead()).isFalse();
        assertThat(reply.getTrouble())
                .isEqualTo("this node belongs to cluster cluster-1, not to cluster-2");
        assertThat(reply.getSeenEpoch()).isEqualTo(1);
        assertThat(add(1, List.of(RowId.of(1)), new float[][] {{1, 0}}).hasRows()).isTrue();
    }

    /** The old leader was paused, and sends its pending request when it resumes. */
    @Test
    void rejectsChangeFromEarlierCoordinatorLease() {
        ListCollectionsRequest listed =
                ListCollectionsRequest.newBuilder()
                        .setFence(fence(1).toBuilder().setUnderLease(6))
                        .build();
        CreateDatabase late = CreateDatabase.newBuilder().setDatabase("late").build();
        assertThat(create(late, 5).getLsn()).isEqualTo(3);
        assertThat(shard.stub().listCollections(listed).getDatabasesList()).contains("late");
        assertRejectedWith(
                LynseError.Conflict.class,
                () -> create(CreateDatabase.newBuilder().setDatabase("later").build(), 5));
        assertThat(shard.stub().listCollections(listed).getDatabasesList())
                .contains("late")
                .doesNotContain("later");
        // After a restart, the probe that delivers the promotion also carries the lease.
        assertThat(create(CreateDatabase.newBuilder().setDatabase("now").build(), 6).getLsn())
                .isEqualTo(4);
        shard.stub().probe(ProbeRequest.newBuilder().setLeaseEpoch(7).build());
        assertRejectedWith(
                LynseError.Conflict.class,
                () -> create(CreateDatabase.newBuilder().setDatabase("later").build(), 6));
    }

    /** The other cluster once had a node at this address. */
    @Test
    void ignoresLeaseOfAnotherCluster() {
        assertThat(create(CreateDatabase.newBuilder().setDatabase("one").build(), 5).getLsn())
                .isEqualTo(3);
        var foreignView = view(9, 9).toBuilder().setClusterId("cluster-2").build();
        assertThat(
                        shard.stub()
                                .probe(
                                        ProbeRequest.newBuilder()
                                                .setView(foreignView)
                                                .setUri(RunningShard.URI)
                                                .setLeaseEpoch(99)
                                                .build())
                                .getTrouble())
                .contains("cluster-1", "cluster-2");
        assertThat(create(CreateDatabase.newBuilder().setDatabase("two").build(), 5).getLsn())
                .isEqualTo(4);
    }

    /** The replica is down, and there is no metadata owner to remove it from the in-sync set. */
    @Test
    void listUnderNewLeaseWaitsForUncommittedEntries() {
        var unreachable =
                Replica.newBuilder()
                        .setMember(
                                MemberRef.newBuilder()
                                        .setUri("http://127.0.0.1:1")
                                        .setNodeId("gone"))
                        .setState("active");
        assertThat(
                        shard.probe(view(2, 2).toBuilder().addReplicas(unreachable).build())
                                .getCanLead())
                .isTrue();
        CreateDatabase late = CreateDatabase.newBuilder().setDatabase("late").build();
        var header =
                RunningShard.header(
                        2, EntryType.CREATE_DATABASE_VALUE, 1, late.getSerializedSize());
        var unknown = new RunningShard.Collector<WriteReply>();
        var out =
                ShardGrpc.newStub(shard.authenticatedChannel())
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .write(unknown);
        out.onNext(
                WriteChunk.newBuilder()
                        .setHeader(
                                header.toBuilder()
                                        .setFence(header.getFence().toBuilder().setUnderLease(5)))
                        .build());
        out.onNext(WriteChunk.newBuilder().setData(late.toByteString()).build());
        out.onCompleted();
        assertThatThrownBy(unknown::all).isInstanceOf(StatusRuntimeException.class);
        await().atMost(Duration.ofSeconds(60)).until(() -> shard.engine.lastLsn().value() == 3);

        var listed =
                ListCollectionsRequest.newBuilder()
                        .setFence(fence(2).toBuilder().setUnderLease(6))
                        .build();
        assertThatThrownBy(() ->
                        shard.stub().withDeadlineAfter(2, TimeUnit.SECONDS).listCollections(listed))
                .isInstanceOf(StatusRuntimeException.class);
        shard.probe(view(3, 3)); // removes the replica from the group
        assertThat(
                        shard.stub()
                                .listCollections(
                                        listed.toBuilder()
                                                .setFence(fence(3).toBuilder().setUnderLease(6))
                                                .build())
                                .getDatabasesList())
                .contains("late");
    }

    private WriteReply create(CreateDatabase database, long lease) {
        WriteHeader header =
                RunningShard.header(
                        1, EntryType.CREATE_DATABASE_VALUE, 1, database.getSerializedSize());
        return shard.write(
                header.toBuilder()
                        .setFence(header.getFence().toBuilder().setUnderLease(lease))
                        .build(),
                List.of(database.toByteString()));
    }
}
