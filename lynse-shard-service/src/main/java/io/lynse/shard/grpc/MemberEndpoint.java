package io.lynse.shard.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.lynse.engine.Engine;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.memory.RequestMemorySource;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.page.RowSource;
import io.lynse.model.request.Deadline;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.shard.grpc.replication.CheckpointFilesService;
import io.lynse.shard.grpc.replication.ReplicationService;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.grpc.transport.StaleEpochCounter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.shard.transfer.CheckpointLeases;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.storage.resource.RateLimiter;
import io.lynse.wire.MemberSearches;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ShardGrpc;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code Shard}, {@code CheckpointFiles} and {@code Replication} services of one hosted member.
 */
public final class MemberEndpoint implements AutoCloseable {

    private final ExecutorService responseExecutor =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-reply-", 0).factory());
    private final StaleEpochCounter staleEpochCounter = new StaleEpochCounter();
    private final ShardService shard;
    private final Engine engine;
    private final ReplicaStreams streams;
    private final MemberDriver member;
    private final OpenCalls requests;
    private final SmallReads smallReads;
    private final MemberSearches searches;
    private final OpenCalls replicationStreams;
    private final CheckpointLeases checkpointLeases;
    private final Map<String, ServerCallHandler<?, ?>> handlers;

    /**
     * Creates the services.
     *
     * @param memoryFactory creates the request memory of each call
     * @param transferRate the rate limit that all members of the host share
     */
    public MemberEndpoint(
            String name,
            Engine engine,
            ReplicaStreams streams,
            NodeMembership membership,
            MemberDriver member,
            CheckpointUploader uploader,
            RequestMemorySource memoryFactory,
            CatchUpSettings catchUp,
            RateLimiter transferRate,
            String version) {
        this.engine = engine;
        this.streams = streams;
        this.member = member;
        requests = new OpenCalls(name);
        replicationStreams = new OpenCalls(name);
        checkpointLeases =
                new CheckpointLeases(engine.storage()::leaseCheckpoint, catchUp, System::nanoTime);
        shard =
                new ShardService(
                        engine,
                        streams,
                        membership,
                        member,
                        uploader,
                        memoryFactory,
                        RequestMemory.BLOCK_BYTES_MAX,
                        version,
                        // The host's coordinator reports the status.
                        () -> CredentialStatus.UNKNOWN,
                        staleEpochCounter,
                        responseExecutor);
        int slots = Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 4, 32);
        smallReads =
                new SmallReads(
                        requests, staleEpochCounter, new InlineReads(slots, System::nanoTime));
        searches = new LocalSearches(shard.searches(), memoryFactory::forRead, smallReads);
        var files =
                new CheckpointFilesService(
                        checkpointLeases, member::requirePrimary, transferRate, responseExecutor);
        handlers =
                Stream.of(
                                ServerInterceptors.interceptForward(
                                        shard, new Deadlines(), requests, staleEpochCounter),
                                ServerInterceptors.interceptForward(
                                        files, new Deadlines(), requests),
                                ServerInterceptors.interceptForward(
                                        new ReplicationService(member), replicationStreams))
                        .flatMap(service -> service.getMethods().stream())
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        method -> method.getMethodDescriptor().getFullMethodName(),
                                        ServerMethodDefinition::getServerCallHandler));
    }

    @SuppressWarnings("unchecked") // The call and the handler come from the same method descriptor.
    <Q, R> ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        String method = call.getMethodDescriptor().getFullMethodName();
        var handler =
                (ServerCallHandler<Q, R>) Objects.requireNonNull(handlers.get(method), method);
        return handler.startCall(call, headers);
    }

    /** Runs {@link ShardService#queryEvents} as a {@link LocalCall}. */
    byte[] queryEvents(ReadFence fence, byte[] request, LongConsumer reserve, Deadline deadline) {
        Executor executor = ShardQueryExecutor.executorFor(request);
        RequestMemory memory = streams.newResponseMemory();
        try {
            return new LocalCall<byte[]>(requests, deadline, memory::close)
                    .run(
                            executor,
                            own -> {
                                member.read(Fences.fence(fence), Fences.consistency(fence), own);
                                return streams.execute(request, memory, own);
                            },
                            response -> reserve.accept(response.length));
        } catch (LynseException failed) {
            staleEpochCounter.record(
                    ShardGrpc.getQueryEventsMethod().getFullMethodName(), failed.error());
            throw failed;
        }
    }

    RowSource rows(ReadFence fence) {
        return new LocalRows(
                engine,
                own -> member.read(Fences.fence(fence), Fences.consistency(fence), own),
                fence,
                smallReads);
    }

    MemberSearches searches() {
        return searches;
    }

    /** Returns a hash of the member's state, or 0 if the member is stopping. Never blocks. */
    int stateDigest(boolean replacesProbe) {
        return requests.isRejecting() ? 0 : shard.probes().stateDigest(replacesProbe);
    }

    /** Starts a probe without blocking. Returns empty if the member is stopping. */
    Optional<CompletableFuture<ProbeReply>> startProbe(ProbeRequest request, Deadline deadline) {
        return requests.isRejecting()
                ? Optional.empty()
                : Optional.of(shard.probes().startProbe(request, deadline));
    }

    /**
     * Rejects new calls, lets running requests finish within the grace period, and aborts the rest.
     */
    public void stop(Duration gracePeriod) throws InterruptedException {
        requests.rejectNewCalls();
        try {
            // Replication continues meanwhile, because replicas acknowledge in-flight writes.
            requests.awaitNone(Deadline.after(gracePeriod));
        } finally {
            replicationStreams.rejectNewCalls();
            requests.abortAll();
            replicationStreams.abortAll();
        }
    }

    /** After {@link #stop}, waits until no handler uses the member. Returns false on a timeout. */
    public boolean awaitIdle(Deadline deadline) throws InterruptedException {
        if (!requests.awaitNone(deadline) || !replicationStreams.awaitNone(deadline)) return false;
        responseExecutor.shutdown();
        return responseExecutor.awaitTermination(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the number of calls that were rejected because they carried an old epoch. */
    public long staleCalls() {
        return staleEpochCounter.count();
    }

    /** Releases the checkpoint leases. Call this before the engine closes. */
    @Override
    public void close() {
        responseExecutor.shutdown();
        checkpointLeases.close();
    }
}
