package io.lynse.coordinator.search;

import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.RetryTimeouts;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import io.lynse.model.OrderStamp;
import io.lynse.model.Query;
import io.lynse.model.ReadContext;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.model.Vectors;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.field.FieldBlock;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.ReadRowsRequest;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.ShardGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tests that reads are repeated on the replica, so that it is warm when it is promoted. */
class ReadMirroringTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final MemberImage PRIMARY =
            new MemberImage(
                    "http://primary-of-" + ReadMirroringTest.class.getSimpleName() + ":1",
                    new NodeId("a"));
    private static final MemberImage REPLICA =
            new MemberImage(
                    "http://replica-of-" + ReadMirroringTest.class.getSimpleName() + ":1",
                    new NodeId("b"));
    private static final CollectionImage COLLECTION =
            new CollectionImage(
                    new CollectionId(1),
                    new CollectionName("d", "c"),
                    2,
                    ElementType.FLOAT32,
                    null,
                    null,
                    CollectionImage.NO_PARAMETERS,
                    BucketTable.striped(List.of(SG0), 64),
                    0);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ShardClients shards = ShardClients.overChannels(FakeShard::channel);
    private final GroupCalls groups =
            new GroupCalls(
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
                                                            new ReplicaImage(
                                                                    REPLICA,
                                                                    ReplicaState.ACTIVE)))))),
                    shards,
                    new PendingAlarms(new ClusterHealth()),
                    new RetryTimeouts(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT));
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private Server primary;
    private Server replica;

    @BeforeEach
    void start() throws IOException {
        primary = node(PRIMARY);
        replica = node(REPLICA);
    }

    @AfterEach
    void stop() {
        groups.close();
        shards.close();
        primary.shutdownNow();
        replica.shutdownNow();
    }

    private Server node(MemberImage member) throws IOException {
        return InProcessServerBuilder.forName(member.uri())
                .addService(
                        new ShardGrpc.ShardImplBase() {
                            @Override
                            public void search(
                                    SearchRequest request, StreamObserver<SearchReply> reply) {
                                received.add("search " + member.uri());
                                reply.onNext(SearchReply.getDefaultInstance());
                                reply.onCompleted();
                            }

                            @Override
                            public void readRows(
                                    ReadRowsRequest request, StreamObserver<Chunk> reply) {
                                received.add("read " + member.uri());
                                var none =
                                        new Vectors(
                                                0, 2, ElementType.FLOAT32, ByteBuffer.allocate(0));
                                var row =
                                        new Rows(
                                                Ids.range(7, 1),
                                                none,
                                                FieldBlock.NONE,
                                                new OrderStamp[] {new OrderStamp(1, 0)});
                                reply.onNext(
                                        Chunk.newBuilder()
                                                .setData(Wire.rows(row).toByteString())
                                                .build());
                                reply.onCompleted();
                            }
                        })
                .build()
                .start();
    }

    @Test
    void mirrorsASearch() {
        var query = new Query(new float[] {1, 2}, new Query.Options(1, false, 0));
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            new SearchService(groups)
                                    .search(
                                            COLLECTION,
                                            query,
                                            RequestMemory.unbounded(),
                                            ReadContext.defaults(),
                                            Deadline.after(TIMEOUT));
                            return received.contains("search " + REPLICA.uri());
                        });
    }

    @Test
    void mirrorsASingleRowRead() {
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            new ReadService(groups)
                                    .read(
                                            COLLECTION,
                                            new RowSelection.ById(Ids.range(7, 1)),
                                            false,
                                            false,
                                            RequestMemory.unbounded(),
                                            ReadContext.defaults(),
                                            Deadline.after(TIMEOUT));
                            return received.contains("read " + REPLICA.uri());
                        });
    }
}
