package io.lynse.shard.grpc;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.page.RowSource;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.control.HostDescription;
import io.lynse.shard.grpc.control.HostService;
import io.lynse.shard.grpc.control.OwnerService;
import io.lynse.shard.grpc.transport.ApiKeyInterceptor;
import io.lynse.shard.grpc.transport.ConnectionLimiter;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.wire.MemberSearches;
import io.lynse.wire.v1.CheckpointFilesGrpc;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ReplicationGrpc;
import io.lynse.wire.v1.ShardGrpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The gRPC listener of a host. It serves {@code Host}, the cluster metadata and Raft itself, and
 * routes all other calls to a member. The coordinator of this process reaches the same services
 * without the network. An instance is started and closed once.
 */
public final class HostServer implements AutoCloseable {

    private static final int HOST_TASKS_MAX = 1024;

    private final ExecutorService callExecutor =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-", 0).factory());
    private final ExecutorService controlExecutor = GrpcServer.newControlExecutor();
    private final ConnectionLimiter connections = GrpcServer.newConnectionLimiter();

    /**
     * Platform threads keep CPU-bound calls from delaying liveness polls. The control threads are
     * not used, because a dial-back blocks. If the queue is full, a task runs like any other call.
     */
    private final ExecutorService hostExecutor =
            new ThreadPoolExecutor(
                    HostService.THREADS,
                    HostService.THREADS,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(HOST_TASKS_MAX),
                    Thread.ofPlatform().name("host-service-", 0).factory(),
                    (task, _) -> callExecutor.execute(task));

    private final HealthStatusManager health = new HealthStatusManager();
    private final OwnerService owners;
    private final MemberRouter router;
    private final Server server;
    private final String localName = InProcessServerBuilder.generateName();
    private final Server local;

    /**
     * Creates a server that is not listening yet.
     *
     * @param cache reads the coordinator's metadata cache
     * @param members returns the endpoint of a member, or empty if the member is not running
     */
    public HostServer(
            InetSocketAddress address,
            Credentials credentials,
            MetadataOwner owner,
            Supplier<HostDescription> description,
            Supplier<Optional<String>> clusterId,
            Supplier<Optional<ClusterImage>> cache,
            Function<String, Optional<MemberEndpoint>> members) {
        owners =
                new OwnerService(
                        owner,
                        credentials.machine(),
                        () -> clusterId.get().orElse(null),
                        credentials.channels());
        router = new MemberRouter(members);
        var host =
                new HostService(
                        description, clusterId, cache, credentials.channels(), router, owners);
        var key = new ApiKeyInterceptor(credentials.keys());
        List<ServerServiceDefinition> services =
                List.of(
                        ServerInterceptors.interceptForward(
                                host,
                                key,
                                new Deadlines(),
                                new HostService.CallerAddressInterceptor()),
                        ServerInterceptors.interceptForward(owners, key, new Deadlines()),
                        ServerInterceptors.interceptForward(owner.inbound(), key, new Deadlines()),
                        ServerInterceptors.intercept(
                                router.route(ShardGrpc.getServiceDescriptor()), key),
                        ServerInterceptors.intercept(
                                router.route(CheckpointFilesGrpc.getServiceDescriptor()), key),
                        ServerInterceptors.intercept(
                                router.route(ReplicationGrpc.getServiceDescriptor()), key),
                        ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), key),
                        health.getHealthService().bindService());

        // gRPC selects a call's executor on the default executor, so the default must not wait for
        // a
        // virtual thread.
        server =
                GrpcServer.listener(
                                address, credentials, connections, callExecutor, controlExecutor)
                        .directExecutor()
                        .callExecutor(new HostExecutorSupplier())
                        .addServices(services)
                        .build();
        local =
                InProcessServerBuilder.forName(localName)
                        .directExecutor()
                        .callExecutor(new LocalExecutorSupplier())
                        .addServices(services)
                        .build();
    }

    /**
     * Starts listening.
     *
     * @throws IOException if the port is in use
     */
    public void start() throws IOException {
        server.start();
        local.start();
        health.setStatus("", ServingStatus.SERVING);
    }

    /**
     * Returns a builder of an in-process channel. Such a channel passes messages by reference, so a
     * message must not wrap memory that its sender frees or reuses.
     */
    public ManagedChannelBuilder<?> localChannel() {
        return InProcessChannelBuilder.forName(localName);
    }

    /**
     * Runs one step of a log query on a member, for the coordinator of this process. Blocks until
     * the member responds, the deadline passes, or the current gRPC context is cancelled.
     *
     * @param reserve receives the size of the response, and may block or throw
     * @return the response, which the caller must not modify
     */
    public byte[] queryEvents(
            String member,
            ReadFence fence,
            byte[] request,
            LongConsumer reserve,
            Deadline deadline) {
        return router.require(member).queryEvents(fence, request, reserve, deadline);
    }

    /**
     * Returns the rows of a member, for the coordinator of this process. See {@link LocalRows}.
     *
     * @throws io.lynse.error.LynseException Unavailable if the member is not running
     */
    public RowSource rows(String member, ReadFence fence) {
        return router.require(member).rows(fence);
    }

    /**
     * Returns the searches of a member, for the coordinator of this process.
     *
     * @throws io.lynse.error.LynseException Unavailable if the member is not running
     */
    public MemberSearches searches(String member) {
        return router.require(member).searches();
    }

    /** Returns the bound port. */
    public int port() {
        return server.getPort();
    }

    /** Closes the port, so that other nodes detect the shutdown at once. Running calls continue. */
    public void stopAccepting() {
        if (server.isShutdown()) return;
        health.enterTerminalState();
        owners.endWatches();
        server.shutdown();
        local.shutdown();
    }

    /** Cancels the remaining calls after a short wait. Stop the members first. */
    @Override
    public void close() {
        stopAccepting();
        try {
            if (!server.awaitTermination(1, TimeUnit.SECONDS)) {
                server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        local.shutdownNow();
        callExecutor.shutdown();
        controlExecutor.shutdown();
        connections.close();
        hostExecutor.shutdown();
        owners.close();
    }

    /**
     * Keeps all {@code Shard} calls off the transport thread. In process, that is the caller's
     * thread, which can hold a lock that a reply needs.
     */
    private final class LocalExecutorSupplier implements ServerCallExecutorSupplier {
        private final HostExecutorSupplier others = new HostExecutorSupplier();

        @Override
        public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
            return ShardGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                    ? callExecutor
                    : others.getExecutor(call, headers);
        }
    }

    /** Selects an executor for every call, so that no service blocks a transport thread. */
    private final class HostExecutorSupplier implements ServerCallExecutorSupplier {
        private final ServerCallExecutorSupplier control =
                new GrpcServer.ControlExecutorSupplier(controlExecutor);

        @Override
        public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
            return HostGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                    ? hostExecutor
                    : Objects.requireNonNullElse(control.getExecutor(call, headers), callExecutor);
        }
    }
}
