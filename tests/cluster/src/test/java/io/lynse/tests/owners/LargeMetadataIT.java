package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.RaftMetadataAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.wire.MetadataSize;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.shard.grpc.control.GrpcGroupMetadata;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;
import io.lynse.wire.MessageLimits;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.ReadImageRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Tests the readers of the largest metadata that a cluster accepts, on three real owners. */
class LargeMetadataIT {
    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final int DESCRIPTION_BYTES = 128 << 10;
    private static final int SMALL_REPLY_BYTES = 2000;

    @TempDir static Path directory;
    private static ShardNodes nodes;
    private static ShardClients clients;
    private static final AtomicLong readReplyBytes = new AtomicLong();
    private static final ClusterImage LARGE = largeImage();

    /** A restore and a recovery also start the owners from a complete image. */
    @BeforeAll
    static void formFromTheLargeImage() throws Exception {
        nodes = ShardNodes.withoutHttp(directory, 3);
        clients = ShardClients.overChannels(node -> countingChannel(node.grpcAddress()));
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress node : nodes.addresses()) {
            owners.add(
                    new OwnerState.Owner(
                            owner(node).describe(deadline()).node(), node.grpcAddress()));
        }
        for (NodeAddress node : nodes.addresses())
            owner(node).join(new UUID(4, 2), owners, deadline());
        var id = new OwnerClient.ProposalId(new byte[16], 1);
        await().pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(
                        () -> owner(nodes.addresses().getFirst()).form(id, LARGE, deadline()));
    }

    @AfterAll
    static void stop() throws Exception {
        clients.close();
        nodes.close();
    }

    @Test
    void primaryReadsOnlyItsGroup() {
        List<String> owners = nodes.addresses().stream().map(NodeAddress::uri).toList();
        readReplyBytes.set(0);
        try (var metadata = new GrpcGroupMetadata(LargeMetadataIT::countingChannel)) {
            await().ignoreExceptions()
                    .until(
                            () ->
                                    metadata.submitAndRead(LARGE.clusterId(), owners, GROUP, null)
                                            .get(),
                            LARGE.group(GROUP)::equals);
        }
        assertThat(readReplyBytes.get()).isBetween(1L, (long) SMALL_REPLY_BYTES);
    }

    /** An owner of release 0.6.0 answers every read with the image. */
    @Test
    void channelOfANodeReceivesTheWholeImage() {
        ManagedChannel channel =
                NodeChannels.factory(null, Tls.NONE)
                        .apply(nodes.addresses().getFirst().grpcAddress());
        try {
            await().ignoreExceptions()
                    .until(() ->
                            MetadataOwnerGrpc.newBlockingStub(channel)
                                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                                            .read(ReadImageRequest.getDefaultInstance())
                                            .getSerializedSize()
                                    > MetadataSize.BYTES_MAX);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aliasAndMissingNameDownloadOnlyChanges() {
        try (RaftMetadataAuthority authority =
                new OwnerDiscovery(
                                ClusterConfig.NONE,
                                nodes.addresses(),
                                new byte[16],
                                LargeMetadataIT::owner)
                        .connect(StateFile.open(directory.resolve("cache.json")), deadline())) {
            var catalog = new CatalogLookup(authority);
            // An election can fail a read.
            await().ignoreExceptions()
                    .untilAsserted(() -> {
                        readReplyBytes.set(0);
                        assertThat(catalog.resolve(new CollectionName("db", "alias-1")))
                                .isEqualTo(new CollectionName("db", "c1"));
                        assertThat(catalog.find(new CollectionName("db", "missing"))).isEmpty();
                        assertThat(readReplyBytes.get()).isBetween(1L, (long) SMALL_REPLY_BYTES);
                    });
        }
    }

    @Test
    void ownerRestartsFromItsLog() throws Exception {
        OwnerClient owner = owner(nodes.addresses().getLast());
        await().until(() -> owner.describe(deadline()).clusterId() != null);
        nodes.stop(2);
        nodes.start(2);
        await().ignoreExceptions().until(() -> LARGE.equals(owner.read(deadline()).image()));
    }

    @Test
    void commandThatAnOlderOwnerCouldNotReadIsRefused() {
        var command = new Command.UpdateDescription(new CollectionId(1), "x".repeat(2 << 20));
        assertThatThrownBy(() ->
                        owner(nodes.addresses().getFirst())
                                .propose(
                                        "",
                                        new OwnerClient.ProposalId(new byte[16], 2),
                                        command,
                                        deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        refused ->
                                assertThat(refused.error())
                                        .isInstanceOf(LynseError.PayloadTooLarge.class));
    }

    @Test
    void fullMetadataCanShrinkButNotGrow() {
        var first = new CollectionId(1);
        assertThatThrownBy(() -> MetadataSize.requireRoom(LARGE, new Command.CreateDatabase("new")))
                .isInstanceOf(LynseException.class);
        assertThat(
                        List.of(
                                new Command.CreateDatabase("db"),
                                new Command.DropCollection(new CollectionName("db", "c1")),
                                new Command.UpdateDescription(
                                        first, "y".repeat(DESCRIPTION_BYTES - 1))))
                .allSatisfy(command -> MetadataSize.requireRoom(LARGE, command));
    }

    private static ClusterImage largeImage() {
        var group =
                new ShardGroupImage(
                        GROUP,
                        new MemberImage("http://127.0.0.1:1", new NodeId("a")),
                        new Epoch(1),
                        1,
                        List.of());
        ClusterImage image =
                ClusterImage.initial("large", 4096, Durability.DEFAULT, List.of(group))
                        .apply(new MetadataRecord.DatabaseCreated("db"))
                        .apply(
                                new MetadataRecord.LeaseChanged(
                                        new LeaseImage(new LeaseEpoch(1), null, 0)));
        for (int id = 1; id <= MetadataSize.BYTES_MAX / DESCRIPTION_BYTES; id++) {
            var collection =
                    new CollectionImage(
                            new CollectionId(id),
                            new CollectionName("db", "c" + id),
                            2,
                            ElementType.FLOAT32,
                            "x".repeat(DESCRIPTION_BYTES),
                            null,
                            CollectionImage.NO_PARAMETERS,
                            BucketTable.striped(List.of(GROUP), 4096),
                            0,
                            List.of(),
                            List.of("alias-" + id),
                            CollectionProperties.NONE,
                            new CollectionId(id),
                            null);
            image = image.apply(new MetadataRecord.CollectionDeclared(collection));
        }
        return image;
    }

    private static ManagedChannel countingChannel(String address) {
        var tracers =
                new ClientStreamTracer.Factory() {
                    @Override
                    public ClientStreamTracer newClientStreamTracer(
                            ClientStreamTracer.StreamInfo info, Metadata headers) {
                        return new ClientStreamTracer() {
                            @Override
                            public void inboundWireSize(long bytes) {
                                readReplyBytes.addAndGet(bytes);
                            }
                        };
                    }
                };
        var counter =
                new ClientInterceptor() {
                    @Override
                    public <Q, R> ClientCall<Q, R> interceptCall(
                            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                        boolean isRead = method.equals(MetadataOwnerGrpc.getReadMethod());
                        return next.newCall(
                                method,
                                isRead ? options.withStreamTracerFactory(tracers) : options);
                    }
                };
        return ManagedChannelBuilder.forTarget(address)
                .usePlaintext()
                .maxInboundMessageSize(MessageLimits.REPLY_BYTES_MAX)
                .intercept(counter)
                .build();
    }

    private static OwnerClient owner(NodeAddress node) {
        return clients.at(node.uri()).owner();
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofMinutes(1));
    }
}
