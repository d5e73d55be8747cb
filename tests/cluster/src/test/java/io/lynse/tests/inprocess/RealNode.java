package io.lynse.tests.inprocess;

import io.grpc.ManagedChannel;
import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.GrpcSettings;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.HybridClock;
import io.lynse.net.NodeHostName;
import io.lynse.shard.grpc.GrpcServer;
import io.lynse.shard.grpc.replication.GrpcCheckpointSources;
import io.lynse.shard.grpc.replication.GrpcPeers;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.metadata.OwnerSettings;
import io.lynse.shard.replica.GroupMetadata;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replica.ReplicaRebuild;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.transfer.CatchUp;
import io.lynse.shard.transfer.CatchUpProgress;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.resource.RateLimiter;
import io.lynse.tls.Tls;
import io.lynse.wire.v1.MemberMessage;

import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A shard node without the HTTP server. It keeps its port and data directory across restarts. */
public final class RealNode implements AutoCloseable {
    private static final ScheduledExecutorService TIMER =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * The interval between checksum comparisons. It is short, so that every test would detect
     * divergence.
     */
    private static final Duration CHECKSUM_INTERVAL = Duration.ofSeconds(1);

    public final String uri;
    // Like the keys, takes effect at the next start.
    public CatchUpSettings catchUpSettings = CatchUpSettings.DEFAULT;
    public ApiKeys keys = ApiKeys.NONE;
    private final int grpcPort;
    private final Path directory;
    private final GroupMetadata metadata;
    private final UnaryOperator<EngineSettings> engineSettings;
    private @Nullable Components components;

    private record Components(
            Engine engine,
            MemberDriver member,
            InterceptingPeers peers,
            GrpcPeers calls,
            GrpcCheckpointSources files,
            MetadataOwner owner,
            GrpcServer server) {}

    public RealNode(
            Path directory,
            int port,
            GroupMetadata metadata,
            UnaryOperator<EngineSettings> engineSettings) {
        this.uri = "http://127.0.0.1:" + port;
        this.grpcPort = GrpcPort.of(port);
        this.directory = directory;
        this.metadata = metadata;
        this.engineSettings = engineSettings;
    }

    public void start() {
        try {
            Engine engine =
                    Engine.open(
                            engineSettings.apply(
                                    EngineSettings.builder(directory).warmUp(false).build()));
            var membership =
                    NodeMembership.open(
                            engine.directory(), engine.nodeId(), engine.lastLsn().value() > 0);
            Function<String, ManagedChannel> channels = NodeChannels.factory(keys.own(), Tls.NONE);
            var calls = new GrpcPeers(channels);
            var peers = new InterceptingPeers(calls);
            var files = new GrpcCheckpointSources(engine.nodeId(), channels);
            var rebuild =
                    new ReplicaRebuild(
                            engine.storage(),
                            new CatchUp(engine.storage(), CatchUpSettings.DEFAULT),
                            files,
                            new HybridClock(System::currentTimeMillis));
            MemberDriver member =
                    MemberDriver.start(
                            engine.storage(),
                            membership,
                            rebuild,
                            peers,
                            metadata,
                            MemberDriver.settings(
                                    MemberDriver.SETTINGS.replicationTimeout(),
                                    CHECKSUM_INTERVAL,
                                    true),
                            TIMER,
                            System::nanoTime);
            MetadataOwner owner =
                    MetadataOwner.start(
                            directory.resolve("metadata"),
                            engine.nodeId(),
                            OwnerSettings.DEFAULT,
                            channels);
            GrpcServer server =
                    GrpcServer.start(
                            engine,
                            null,
                            membership,
                            member,
                            null,
                            owner,
                            RequestMemory::unbounded,
                            new GrpcSettings(true, grpcPort, null),
                            catchUpSettings,
                            new RateLimiter(catchUpSettings.bytesPerSecond(), System::nanoTime),
                            new Credentials(keys, Tls.NONE, NodeHostName.ANY, ""),
                            "test",
                            new InetSocketAddress("127.0.0.1", grpcPort));
            components = new Components(engine, member, peers, calls, files, owner, server);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public void stop() {
        Components running = components;
        components = null;
        if (running == null) return;
        running.server.stop(Duration.ZERO);
        running.member.close();
        running.calls.close();
        running.files.close();
        running.owner.close();
        running.engine.close();
    }

    /**
     * Shuts down like a complete node without replicas: transfers the Raft leadership, then drains
     * the calls in progress.
     */
    public void stopGracefully() {
        running().owner.transferLeadership(Duration.ofSeconds(2));
        stopServing(Duration.ofSeconds(5));
        stop();
    }

    /**
     * Closes the port, as in a graceful shutdown, and waits for the calls in progress. An interrupt
     * cancels them.
     */
    public void stopServing(Duration gracePeriod) {
        running().server.stop(gracePeriod);
    }

    /** Returns whether connections to the node's port fail. */
    public boolean isPortClosed() {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), grpcPort)) {
            return false;
        } catch (IOException closed) {
            return true;
        }
    }

    public Path directory() {
        return directory;
    }

    /** Copies the data directory of the stopped node. */
    public void saveTo(Path copy) {
        copy(directory, copy);
    }

    /** Replaces the data directory of the stopped node with an earlier copy. */
    public void restoreFrom(Path copy) {
        try {
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        copy(copy, directory);
    }

    private static void copy(Path from, Path to) {
        try {
            FileSystemUtils.copyRecursively(from, to);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public CatchUpProgress catchUp() {
        return running().member.rebuildProgress();
    }

    public boolean isUp() {
        return components != null;
    }

    private Components running() {
        return Objects.requireNonNull(components, uri + " is not running");
    }

    public Engine engine() {
        return running().engine;
    }

    public NodeId id() {
        return engine().nodeId();
    }

    public MemberImage identity() {
        return new MemberImage(uri, id());
    }

    /** Starts or stops dropping this node's messages to another node. */
    public void dropMessagesTo(RealNode other, boolean drop) {
        running().peers.dropMessagesTo(other.uri, drop);
    }

    /** Transforms this node's subsequent messages to another node. */
    public void transformMessagesTo(RealNode other, UnaryOperator<MemberMessage> transformer) {
        running().peers.transformMessagesTo(other.uri, transformer);
    }

    /** Marks the replica for rebuild, as the operator command does. */
    public void markForRebuild(Fence fence) {
        running().member.markForRebuild(fence, Deadline.after(TIMEOUT));
    }

    public MemberReport probe(@Nullable GroupView view) {
        return running().member.probe(view, uri, Deadline.after(TIMEOUT)).report();
    }

    public CompletableFuture<ApplyResult> write(Fence fence, ParsedEntry entry) {
        return running()
                .member
                .write(fence, entry, RequestMemory.unbounded(), Deadline.after(TIMEOUT));
    }

    /** Waits until the node may serve a read with this consistency. */
    public void awaitReadable(Fence fence, Consistency consistency) {
        running().member.read(fence, consistency, Deadline.after(TIMEOUT));
    }

    public List<String> ids(CollectionId collection) {
        return engine()
                .read(collection, new RowSelection.Head(100_000), false, false)
                .ids()
                .toList()
                .stream()
                .map(Object::toString)
                .toList();
    }

    @Override
    public void close() {
        stop();
    }
}
