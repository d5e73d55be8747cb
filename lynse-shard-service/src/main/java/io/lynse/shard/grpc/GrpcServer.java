package io.lynse.shard.grpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.Standing;
import io.lynse.shard.owner.MetadataOwner;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.snapshot.CatchUpSettings;
import io.lynse.shard.snapshot.GivenFiles;
import io.lynse.storage.resource.RateLimit;
import io.lynse.wire.GrpcWeb;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.RaftExchangeGrpc;
import io.lynse.wire.v1.ReplicationGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's gRPC listener: the data path, the cluster's metadata, health and reflection. The data path alone is there for this process, too:
 * {@link HttpCalls} brings calls in from the HTTP port. Started and stopped once.
 */
public final class GrpcServer {

    private static final Duration KEEP_ALIVE_LEAST = Duration.ofSeconds(5);
    private static final int CONTROL_THREADS = 4;
    private static final Set<String> CONTROL = Set.of(MetadataOwnerGrpc.SERVICE_NAME, RaftExchangeGrpc.SERVICE_NAME, ReplicationGrpc.SERVICE_NAME);

    private final ExecutorService calls = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-", 0).factory());
    private final HealthStatusManager health = new HealthStatusManager();
    private final ExecutorService control = Executors.newFixedThreadPool(CONTROL_THREADS, Thread.ofPlatform().name("control-", 0).factory());
    private final StaleCalls stale = new StaleCalls();
    private final MemberDriver member;
    private final OwnerService owners;
    private final ReplicationService replication;
    private final GivenFiles givenFiles;
    private final Server server;
    private final Server local;
    private final ManagedChannel toLocal;

    private GrpcServer(Engine engine, NodeMembership membership, MemberDriver member, MetadataOwner owner, Supplier<RequestMemory> memories, GrpcSettings settings,
            CatchUpSettings catchUp, RateLimit snapshotRate, Credentials credentials, String version, InetSocketAddress address) {
        var shard = new ShardService(engine, membership, member, memories, settings.entryBytes(), version, stale, calls);
        this.owners = new OwnerService(owner, () -> cluster(membership), credentials.channels());
        this.member = member;
        this.replication = new ReplicationService(member);
        this.givenFiles = new GivenFiles(engine.storage()::give, catchUp, System::nanoTime);
        var files = new FilesService(
                givenFiles, member::requireLeading, snapshotRate, calls);
        var key = new KeyCheck(credentials.keys());
        this.server = NettyServerBuilder.forAddress(address, credentials.tls().server())
                .executor(calls)
                .callExecutor(new ControlFirst())
                .maxInboundMessageSize(GrpcWeb.MESSAGE_BYTES_MAX)
                // Coordinators and other nodes ask whether a connection that carries nothing is still one.
                .permitKeepAliveTime(KEEP_ALIVE_LEAST.toSeconds(), TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(ServerInterceptors.interceptForward(shard, key, new Deadlines(), stale))
                .addService(ServerInterceptors.interceptForward(files, key, new Deadlines()))
                .addService(ServerInterceptors.interceptForward(replication, key))
                .addService(ServerInterceptors.interceptForward(owners, key, new Deadlines()))
                .addService(ServerInterceptors.interceptForward(owner.inbound(), key, new Deadlines()))
                .addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), key))
                .addService(health.getHealthService())
                .build();
        String name = InProcessServerBuilder.generateName();
        // The HTTP port has asked for the key.
        this.local = InProcessServerBuilder.forName(name).executor(calls).addService(ServerInterceptors.interceptForward(shard, new Deadlines(), stale)).build();
        this.toLocal = InProcessChannelBuilder.forName(name).executor(calls).build();
    }

    /** Starts a server whose snapshot rate limit is not shared with other replicas. */
    public static GrpcServer start(Engine engine, NodeMembership membership, MemberDriver member, MetadataOwner owner, Supplier<RequestMemory> memories,
            GrpcSettings settings, CatchUpSettings catchUp, Credentials credentials, String version, InetSocketAddress address) throws IOException {
        var snapshotRate = new RateLimit(catchUp.bytesPerSecond(), System::nanoTime);
        return start(engine, membership, member, owner, memories, settings, catchUp, snapshotRate, credentials, version, address);
    }

    /**
     * Serves from now on, and listens on the network unless the settings say otherwise.
     * @param memories gives each call its own
     * @throws IOException if the port is taken
     */
    public static GrpcServer start(Engine engine, NodeMembership membership, MemberDriver member, MetadataOwner owner, Supplier<RequestMemory> memories,
            GrpcSettings settings, CatchUpSettings catchUp, RateLimit snapshotRate, Credentials credentials, String version, InetSocketAddress address) throws IOException {
        var started = new GrpcServer(engine, membership, member, owner, memories, settings, catchUp, snapshotRate, credentials, version, address);
        if (settings.enabled()) started.server.start();
        started.local.start();
        started.health.setStatus("", ServingStatus.SERVING);
        return started;
    }

    private static @Nullable String cluster(NodeMembership membership) {
        Standing.Place place = membership.situation().standing().place();
        return place == null ? null : place.view().clusterId();
    }

    /** To the data path of this node, without a network or a key. */
    Channel local() {
        return toLocal;
    }

    /** Calls since the start that were refused because their caller knew an earlier primary only. */
    public long staleCalls() {
        return stale.count();
    }

    /** The port it really listens on; -1: on none. */
    public int port() {
        return server.getPort();
    }

    /** Takes no new calls, lets those under way end for a while, then cuts them off. */
    public void stop(Duration patience) {
        health.enterTerminalState();
        owners.endWatches();
        server.shutdown();
        if (!member.leadsOthers()) replication.endCalls(); // by the same calls replicas acknowledge what is under way
        local.shutdown();
        try {
            if (!server.awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException hurried) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        // Its calls had as long.
        local.shutdownNow();
        toLocal.shutdownNow();
        calls.shutdown();
        control.shutdown();
        owners.close();
        givenFiles.close();
    }

    /**
     * Raft, what is asked of its group, and what members tell each other have threads of their own: virtual ones are not sliced, so behind calls that compute heartbeats would
     * wait.
     */
    private final class ControlFirst implements ServerCallExecutorSupplier {
        @Override
        public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
            String service = String.valueOf(call.getMethodDescriptor().getServiceName());
            return CONTROL.contains(service) ? control : null;
        }
    }
}
