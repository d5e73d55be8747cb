package io.lynse.shard.grpc.control;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.metadata.OwnerSettings;
import io.lynse.testkit.process.FreePorts;
import io.lynse.wire.v1.ChangeOwnersRequest;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.JoinOwnersRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.MetadataOwnerGrpc.MetadataOwnerBlockingStub;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ProposeReply;
import io.lynse.wire.v1.ProposeRequest;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An in-process cluster of nodes that run only the metadata gRPC service and Raft, with real
 * sockets and disks.
 */
final class OwnerCluster implements AutoCloseable {

    static final OwnerSettings SETTINGS = new OwnerSettings(Duration.ofMillis(300), 50);
    static final ClusterImage INITIAL_IMAGE =
            ClusterImage.initial(
                    "cluster-1",
                    8,
                    Durability.DEFAULT,
                    List.of(
                            new ShardGroupImage(
                                    new ShardGroupId("sg0"),
                                    new MemberImage("http://a:1", new NodeId("node-a")),
                                    new Epoch(1),
                                    1,
                                    List.of())));

    private static final Set<Status.Code> TRANSIENT_CODES =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
    private static final ByteString PROPOSER = ByteString.copyFrom(new byte[16]);

    private final Path directory;
    private final OwnerSettings defaultSettings;
    private final UUID group = UUID.randomUUID();
    private final AtomicLong proposals = new AtomicLong();
    private final List<Node> allNodes = new ArrayList<>();

    OwnerCluster(Path directory) {
        this(directory, SETTINGS);
    }

    /**
     * Creates an empty cluster.
     *
     * @param defaultSettings the settings of nodes that are started without explicit ones
     */
    OwnerCluster(Path directory, OwnerSettings defaultSettings) {
        this.directory = directory;
        this.defaultSettings = defaultSettings;
    }

    /** A node that can be stopped and restarted with the same port, disk and id. */
    final class Node {
        final String id;
        final int port;
        final Path disk;
        private @Nullable MetadataOwner owner;
        private @Nullable OwnerService service;
        private @Nullable Server server;
        private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
        private final ManagedChannel channel;

        private Node(String id, int port) {
            this.id = id;
            this.port = port;
            this.disk = directory.resolve(id);
            this.channel = channel("127.0.0.1:" + port);
        }

        void start() throws IOException {
            start(defaultSettings);
        }

        void start(OwnerSettings settings) throws IOException {
            owner = MetadataOwner.start(disk, new NodeId(id), settings, OwnerCluster::channel);
            service = new OwnerService(owner, "", () -> null, OwnerCluster::channel);
            server =
                    NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                            .executor(calls)
                            .addService(owner.inbound())
                            .addService(service)
                            .build()
                            .start();
            channel.resetConnectBackoff();
        }

        void awaitTurnToLeave() {
            Objects.requireNonNull(owner)
                    .awaitTurnToLeave(Deadline.after(Duration.ofMinutes(3)), () -> false);
        }

        void transferLeadership() {
            Objects.requireNonNull(owner).transferLeadership(Duration.ofSeconds(60));
        }

        /** Stops the node abruptly, cancelling all calls. */
        void stop() {
            if (server != null) server.shutdownNow();
            if (service != null) service.close();
            if (owner != null) owner.close();
            server = null;
            owner = null;
            service = null;
        }

        Owner asOwner() {
            return Owner.newBuilder().setNodeId(id).setAddress("127.0.0.1:" + port).build();
        }

        MetadataOwnerBlockingStub stub() {
            return MetadataOwnerGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(20, TimeUnit.SECONDS);
        }

        MetadataOwnerGrpc.MetadataOwnerStub asyncStub() {
            return MetadataOwnerGrpc.newStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        }

        OwnerReport report() {
            return stub().describe(DescribeOwnerRequest.getDefaultInstance());
        }

        /** Returns whether the owner has stopped, which makes a real node unready. */
        boolean hasStopped() {
            return Objects.requireNonNull(owner).hasFailed();
        }

        OwnerReport join(List<Owner> owners) {
            return stub().join(
                            JoinOwnersRequest.newBuilder()
                                    .setGroupId(group.toString())
                                    .addAllOwners(owners)
                                    .build());
        }

        OwnerReport change(Node... owners) {
            return changeFrom(List.of(), owners);
        }

        OwnerReport changeFrom(List<Node> expected, Node... owners) {
            return changeUnder(null, expected, owners);
        }

        /**
         * Requests a change without retrying on a conflict with another change. Retries only if the
         * leader stepped down, as it does during a JVM pause.
         */
        OwnerReport changeOnce(Node... owners) {
            long term = report().getTerm();
            return Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptionsMatching(
                            _ -> !report().getRole().equals("leader") || report().getTerm() != term)
                    .until(
                            () -> stub().changeOwners(change(null, List.of(), owners)),
                            Objects::nonNull);
        }

        OwnerReport changeUnder(@Nullable LeaseEpoch lease, List<Node> expected, Node... owners) {
            return retryTransient(() -> stub().changeOwners(change(lease, expected, owners)));
        }

        private static ChangeOwnersRequest change(
                @Nullable LeaseEpoch lease, List<Node> expected, Node... owners) {
            var request = ChangeOwnersRequest.newBuilder();
            if (lease != null) request.setUnderLease(lease.value());
            for (Node node : expected) request.addExpected(node.asOwner());
            for (Node node : owners) request.addOwners(node.asOwner());
            return request.build();
        }

        ProposeReply propose(Command command) {
            return propose(
                    proposals.incrementAndGet(),
                    OwnerEntry.newBuilder().setCommand(CommandWire.command(command)).build());
        }

        ProposeReply propose(long proposal, OwnerEntry entry) {
            return retryTransient(() -> proposeOnce(proposal, entry));
        }

        /** Proposes without retrying, so it fails without a quorum. */
        ProposeReply proposeOnce(Command command) {
            return proposeOnce(
                    proposals.incrementAndGet(),
                    OwnerEntry.newBuilder().setCommand(CommandWire.command(command)).build());
        }

        private ProposeReply proposeOnce(long proposal, OwnerEntry entry) {
            return stub().propose(
                            ProposeRequest.newBuilder()
                                    .setProposerId(PROPOSER)
                                    .setProposalId(proposal)
                                    .setEntry(entry)
                                    .build());
        }

        /** Reads the image with confirmation by a quorum, retrying transient errors. */
        ClusterImage read() {
            return retryTransient(this::readOnce);
        }

        /** Reads without retrying, so it fails without a quorum. */
        ClusterImage readOnce() {
            return ImageWire.image(stub().read(ReadImageRequest.getDefaultInstance()).getImage());
        }

        /** Reads once without gRPC, so that a test can repeat the read within microseconds. */
        ReadImageReply readInProcess() {
            return Objects.requireNonNull(owner).read(ReadImageRequest.getDefaultInstance()).join();
        }

        @Nullable ClusterImage readLocal() {
            var here = stub().read(ReadImageRequest.newBuilder().setStale(true).build());
            return here.hasImage() ? ImageWire.image(here.getImage()) : null;
        }
    }

    Node add(String id) throws IOException {
        return add(id, FreePorts.find(1).getFirst());
    }

    Node add(String id, int port) throws IOException {
        var node = new Node(id, port);
        allNodes.add(node);
        node.start();
        return node;
    }

    /**
     * Starts nodes with the given ids and forms a Raft group whose image is {@link #INITIAL_IMAGE}.
     */
    List<Node> form(String... ids) throws IOException {
        var nodes = new ArrayList<Node>();
        for (String id : ids) nodes.add(add(id));
        List<Owner> owners = nodes.stream().map(Node::asOwner).toList();
        for (Node node : nodes) node.join(owners);
        eventually(() ->
                nodes.getFirst()
                        .propose(
                                proposals.incrementAndGet(),
                                OwnerEntry.newBuilder()
                                        .setForm(ImageWire.image(INITIAL_IMAGE))
                                        .build()));
        return nodes;
    }

    static Node leader(List<Node> nodes) {
        return eventually(() ->
                nodes.stream()
                        .filter(node -> node.report().getRole().equals("leader"))
                        .findFirst()
                        .orElse(null));
    }

    /** Retries while the owners elect a leader. */
    static <T> T eventually(Callable<T> work) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(work, Objects::nonNull);
    }

    /**
     * Retries transient errors, as coordinators do. A leader steps down whenever the JVM pauses,
     * and nothing commits until a new one is elected.
     */
    private static <T> T retryTransient(Callable<T> work) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(failure ->
                        TRANSIENT_CODES.contains(Status.fromThrowable(failure).getCode()))
                .until(work, Objects::nonNull);
    }

    private static ManagedChannel channel(String address) {
        return NettyChannelBuilder.forTarget(address)
                .usePlaintext()
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    @Override
    public void close() {
        // Stop the nodes in parallel, because each takes up to a second.
        CompletableFuture.allOf(
                        allNodes.stream()
                                .map(node ->
                                        CompletableFuture.runAsync(
                                                node::stop, Thread::startVirtualThread))
                                .toArray(CompletableFuture[]::new))
                .join();
        for (Node node : allNodes) {
            node.channel.shutdownNow();
            node.calls.shutdownNow();
        }
    }
}
