package io.lynse.shard.grpc.control;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.metadata.ImageHistory;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.metadata.ProposalResult;
import io.lynse.wire.v1.ChangeOwnersRequest;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.ImageVersion;
import io.lynse.wire.v1.JoinOwnersRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.MissesLeaderReply;
import io.lynse.wire.v1.MissesLeaderRequest;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ProposeReply;
import io.lynse.wire.v1.ProposeRequest;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;
import io.lynse.wire.v1.WatchEvent;
import io.lynse.wire.v1.WatchRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The {@code MetadataOwner} service. A node that is not the Raft leader forwards proposals and
 * reconfigurations to the leader, at most once.
 */
public final class OwnerService extends MetadataOwnerGrpc.MetadataOwnerImplBase
        implements AutoCloseable {

    /**
     * The interval of empty watch events, which also bounds the time to detect a disconnected
     * watcher. It exceeds the interval of lease renewals, so a cluster with a leader needs none.
     */
    private static final Duration HEARTBEAT = Duration.ofMillis(1100);

    private final MetadataOwner owner;
    private final String machine;
    private final Supplier<@Nullable String> memberOf;
    private final Function<String, ManagedChannel> connect;
    private final Map<String, ManagedChannel> leaderChannels = new ConcurrentHashMap<>();
    private volatile boolean stopping;

    /**
     * Creates the service.
     *
     * @param memberOf supplies the id of the cluster that this node belongs to, or null
     * @param connect opens an authenticated channel to {@code host:port}
     */
    public OwnerService(
            MetadataOwner owner,
            String machine,
            Supplier<@Nullable String> memberOf,
            Function<String, ManagedChannel> connect) {
        this.owner = owner;
        this.machine = machine;
        this.memberOf = memberOf;
        this.connect = connect;
    }

    @Override
    public void describe(DescribeOwnerRequest request, StreamObserver<OwnerReport> reply) {
        Replies.respond(Replies.toleratingCancel(reply), this::report);
    }

    String machine() {
        return machine;
    }

    OwnerReport report() {
        String cluster = memberOf.get();
        return owner.describe().toBuilder()
                .setMachine(machine)
                .setMemberOf(cluster == null ? "" : cluster)
                .build();
    }

    /**
     * Runs on its own thread, because it attempts a connection and must not block one of the few
     * control threads.
     */
    @Override
    public void missesLeader(MissesLeaderRequest request, StreamObserver<MissesLeaderReply> reply) {
        var call = Replies.toleratingCancel(reply);
        Thread.ofVirtual()
                .name("metadata-leader-missed")
                .start(() -> Replies.respond(call, () -> owner.missesLeader(request)));
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeReply> reply) {
        var call = Replies.toleratingCancel(reply);
        Context context = Context.current(); // propagates the deadline
        respondAsync(
                call,
                () -> {
                    if (request.getProposerId().size() != 16) {
                        throw new LynseException(
                                LynseError.invalid("proposer_id", "must have 16 bytes"));
                    }
                    // Unavailable, so that the coordinator tries its other owners.
                    otherCluster(request.getClusterId())
                            .ifPresent(reason -> {
                                throw new LynseException(
                                        new LynseError.Unavailable(reason, Duration.ofSeconds(1)));
                            });
                    return owner.propose(
                            request.getProposerId().toByteArray(),
                            request.getProposalId(),
                            request.getEntry());
                },
                proposed -> {
                    switch (proposed) {
                        case ProposalResult.Committed(ProposeReply decided) ->
                                complete(call, decided);
                        case ProposalResult.NotLeader(Owner leader) -> {
                            if (request.getPassedOn()) throw electionInProgress();
                            context.run(() ->
                                    MetadataOwnerGrpc.newStub(channelTo(leader))
                                            .propose(
                                                    request.toBuilder().setPassedOn(true).build(),
                                                    relayTo(call, leader)));
                        }
                    }
                });
    }

    @Override
    public void read(ReadImageRequest request, StreamObserver<ReadImageReply> reply) {
        var call = Replies.toleratingCancel(reply);
        respondAsync(
                call,
                () ->
                        request.getStale()
                                ? CompletableFuture.completedFuture(
                                        request.getLogged()
                                                ? owner.readLogged()
                                                : owner.readLocal())
                                : owner.read(request),
                image -> complete(call, image));
    }

    @Override
    public void join(JoinOwnersRequest request, StreamObserver<OwnerReport> reply) {
        var call = Replies.toleratingCancel(reply);
        Replies.respond(
                call,
                () -> {
                    UUID group =
                            Replies.decode("group_id", () -> UUID.fromString(request.getGroupId()));
                    return request.getLeave()
                            ? owner.leave(group)
                            : owner.join(group, request.getOwnersList());
                });
    }

    @Override
    public void changeOwners(ChangeOwnersRequest request, StreamObserver<OwnerReport> reply) {
        var call = Replies.toleratingCancel(reply);
        Context context = Context.current();
        LeaseEpoch lease = request.hasUnderLease() ? new LeaseEpoch(request.getUnderLease()) : null;
        respondAsync(
                call,
                () -> owner.changeOwners(request.getExpectedList(), request.getOwnersList(), lease),
                changed -> {
                    Owner leader = changed.leader();
                    if (leader == null) {
                        complete(call, changed.report());
                        return;
                    }
                    if (request.getPassedOn() && !changed.handedOver()) throw electionInProgress();
                    var forwarded = request.toBuilder().setPassedOn(true);
                    // The expected owners, or a later step of the same change.
                    if (changed.handedOver()) {
                        forwarded.clearExpected().addAllExpected(changed.report().getOwnersList());
                    }
                    context.run(() ->
                            MetadataOwnerGrpc.newStub(channelTo(leader))
                                    .changeOwners(forwarded.build(), relayTo(call, leader)));
                });
    }

    /**
     * Runs on its own thread, so that gRPC can deliver cancellation and readiness events in the
     * meantime.
     */
    @Override
    public void watch(WatchRequest request, StreamObserver<WatchEvent> reply) {
        var call = Replies.toleratingCancel(reply);
        var ready = new Semaphore(0);
        call.setOnReadyHandler(ready::release);
        Thread.ofVirtual()
                .name("metadata-watch")
                .start(() -> {
                    try {
                        streamEvents(request, call, ready);
                    } catch (InterruptedException interrupted) {
                        Thread.currentThread().interrupt();
                    } catch (RuntimeException failure) {
                        if (!call.isCancelled()) call.onError(Replies.status(failure));
                    }
                });
    }

    private void streamEvents(
            WatchRequest request, ServerCallStreamObserver<WatchEvent> call, Semaphore ready)
            throws InterruptedException {
        long position = request.getAfter();
        boolean resumes = position == 0 && request.hasResume();
        while (!call.isCancelled()) {
            if (stopping) {
                throw new LynseException(
                        new LynseError.Unavailable("the node is stopping", Duration.ofSeconds(1)));
            }
            owner.requireLeader();
            otherCluster(request.getClusterId())
                    .ifPresent(reason -> {
                        throw new LynseException(new LynseError.Conflict(reason));
                    });
            if (!call.isReady()) {
                // Do not buffer events for a slow watcher. It receives the accumulated changes
                // later.
                ready.tryAcquire(HEARTBEAT.toMillis(), TimeUnit.MILLISECONDS);
                continue;
            }
            WatchEvent event = resumes ? resumed(request.getResume()) : null;
            resumes = false;
            if (event == null)
                event = event(owner.history().awaitUpdate(position, HEARTBEAT.toNanos()));
            call.onNext(event);
            position = event.getPosition();
        }
    }

    /** Returns the changes since a watcher's image, or null if the watcher needs the full image. */
    private @Nullable WatchEvent resumed(ImageVersion known) throws InterruptedException {
        // A shorter log may have been rolled back. Waiting would delay the watcher's detection.
        if (!owner.logReaches(known.getPosition())) return null;
        return owner.history()
                .awaitChangesSince(known, HEARTBEAT.toNanos())
                .map(changes ->
                        eventAt(changes).setResumed(ChangeWire.changes(changes.records())).build())
                .orElse(null);
    }

    private static WatchEvent.Builder eventAt(ImageHistory.Update update) {
        return WatchEvent.newBuilder().setPosition(update.position()).setEntryId(update.entryId());
    }

    /** Returns why this node cannot serve the expected cluster, or empty if it can. */
    private Optional<String> otherCluster(String expectedClusterId) {
        var image = owner.history().current().image();
        if (image == null
                || expectedClusterId.isEmpty()
                || expectedClusterId.equals(image.clusterId())) return Optional.empty();
        return Optional.of(
                "this node stores the metadata of cluster "
                        + image.clusterId()
                        + ", not of cluster "
                        + expectedClusterId);
    }

    private static WatchEvent event(ImageHistory.Update update) {
        var out = eventAt(update);
        return switch (update) {
            case ImageHistory.Update.FullImage(_, _, var image) ->
                    out.setImage(ImageWire.image(image)).build();
            case ImageHistory.Update.Changes(_, _, var records) ->
                    out.setChanges(ChangeWire.changes(records)).build();
        };
    }

    private static LynseException electionInProgress() {
        return new LynseException(
                new LynseError.Unavailable(
                        "the metadata owners are electing a leader", Duration.ofMillis(200)));
    }

    private ManagedChannel channelTo(Owner leader) {
        return leaderChannels.computeIfAbsent(leader.getAddress(), connect);
    }

    /**
     * Relays the leader's response to this call. If the leader is unreachable, the next call
     * reconnects without backoff.
     */
    private <R> StreamObserver<R> relayTo(ServerCallStreamObserver<R> call, Owner leader) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R response) {
                call.onNext(response);
            }

            @Override
            public void onError(Throwable failure) {
                if (Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE) {
                    channelTo(leader).resetConnectBackoff();
                }
                call.onError(failure);
            }

            @Override
            public void onCompleted() {
                call.onCompleted();
            }
        };
    }

    private static <R> void complete(StreamObserver<R> call, R response) {
        call.onNext(response);
        call.onCompleted();
    }

    private static <T> void respondAsync(
            StreamObserver<?> call, Supplier<CompletableFuture<T>> work, Consumer<T> onSuccess) {
        try {
            work.get()
                    .thenAccept(onSuccess)
                    .exceptionally(failure -> {
                        call.onError(Replies.status(unwrap(failure)));
                        return null;
                    });
        } catch (RuntimeException failure) {
            call.onError(Replies.status(failure));
        }
    }

    private static RuntimeException unwrap(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }

    /** Ends the watch streams, which would otherwise stay open indefinitely. */
    public void endWatches() {
        stopping = true;
    }

    @Override
    public void close() {
        endWatches();
        leaderChannels.values().forEach(ManagedChannel::shutdownNow);
    }
}
