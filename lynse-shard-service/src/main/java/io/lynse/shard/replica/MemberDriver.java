package io.lynse.shard.replica;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.MembershipPolicy;
import io.lynse.shard.membership.MembershipPolicy.FenceDecision;
import io.lynse.shard.membership.MembershipPolicy.Purpose;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberLog;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;
import io.lynse.shard.transfer.CatchUpProgress;
import io.lynse.shard.transfer.StoredCheckpoints.RestoreRequest;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.directory.RebuildMarker;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.wire.v1.MemberMessage;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * The node's entry point to replication. Once the node has received its first view, the driver
 * passes writes, reads, views and messages from other members to the protocol core. Until then, the
 * node runs standalone and the core is not started.
 *
 * <p>This class is thread-safe.
 */
public final class MemberDriver implements AutoCloseable {

    public static final ReplicationSettings SETTINGS =
            settings(
                    ReplicationSettings.DEFAULT.replicationTimeout(),
                    ReplicationSettings.DEFAULT.checksumInterval(),
                    ReplicationSettings.DEFAULT.readLeases());

    /**
     * The engine holds the full deduplication table. The core caches only enough results to avoid
     * appending a prompt retry again.
     */
    private static final int DEDUPLICATION_WINDOW = 10_000;

    private static final int REQUESTS_MAX = 10_000;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /**
     * How long a default read waits for confirmation. A hung primary never confirms, and the caller
     * may succeed on another member.
     */
    private static final Duration READ_CONFIRMATION_TIMEOUT = Duration.ofSeconds(1);

    /** A member that does not return its status within this time is considered hung. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final LocalReplica storage;
    private final NodeMembership membership;
    private final UnassignedNode unassigned;
    private final ReplicaRebuild rebuild;
    private final ReplicationPeers peers;
    private final GroupMetadata metadata;
    private final ReplicationSettings settings;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanos;
    private final SharedConfirmations confirmations;
    // Separate, so that a read that needs a confirmation never shares the result of a lease.
    private final SharedConfirmations leasedReads;
    private final Semaphore requestPermits = new Semaphore(REQUESTS_MAX);
    private final ShutdownHandover shutdown;
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private volatile @Nullable Running running;
    private boolean closed;

    private record Running(MemberLoop loop, RunningMember member) {}

    /**
     * The response to a coordinator's probe.
     *
     * @param rejection why the probe's view was rejected; empty if it was adopted or was not newer
     * @param unreached the members that this node cannot reach, as a map from address to reason
     */
    public record ProbeResult(
            Optional<String> rejection, MemberReport report, Map<String, String> unreached) {}

    /**
     * Returns the default settings with the given overrides.
     *
     * @param replicationTimeout how long a replica may make no progress before it is marked stale
     * @param checksumInterval the interval between checksum comparisons
     * @param readLeases whether members request and grant read leases
     */
    public static ReplicationSettings settings(
            Duration replicationTimeout, Duration checksumInterval, boolean readLeases) {
        ReplicationSettings defaults = ReplicationSettings.DEFAULT;
        return new ReplicationSettings(
                replicationTimeout,
                defaults.heartbeat(),
                defaults.idleDelay(),
                defaults.retry(),
                defaults.transferTimeout(),
                defaults.handOverTimeout(),
                checksumInterval,
                defaults.pendingWritesMax(),
                DEDUPLICATION_WINDOW,
                defaults.applyLagMax(),
                readLeases);
    }

    private MemberDriver(
            LocalReplica storage,
            NodeMembership membership,
            ReplicaRebuild rebuild,
            ReplicationPeers peers,
            GroupMetadata metadata,
            ReplicationSettings settings,
            ScheduledExecutorService timer,
            LongSupplier nanos) {
        this.storage = storage;
        this.membership = membership;
        this.unassigned = new UnassignedNode(storage, membership);
        this.rebuild = rebuild;
        this.peers = peers;
        this.metadata = metadata;
        this.settings = settings;
        this.timer = timer;
        this.nanos = nanos;
        this.confirmations = new SharedConfirmations(nanos);
        this.leasedReads = new SharedConfirmations(nanos);
        this.shutdown = new ShutdownHandover(nanos);
    }

    /**
     * Starts the driver from the node's persisted state. The driver must be closed before the
     * engine.
     *
     * @param rebuild closed together with the driver
     * @param timer runs the ticks, and must outlive the driver
     * @param nanos the monotonic clock
     */
    public static MemberDriver start(
            LocalReplica storage,
            NodeMembership membership,
            ReplicaRebuild rebuild,
            ReplicationPeers peers,
            GroupMetadata metadata,
            ReplicationSettings settings,
            ScheduledExecutorService timer,
            LongSupplier nanos) {
        var driver =
                new MemberDriver(
                        storage, membership, rebuild, peers, metadata, settings, timer, nanos);
        if (membership.state().persistent().assignment() != null) {
            driver.begin();
        } else {
            driver.unassigned.resumeStandalone();
        }
        return driver;
    }

    private synchronized Running begin() {
        Running existing = running;
        if (existing != null) return existing;
        if (closed) throw stopping();
        var storageState = new LocalStorageState(storage, rebuild);
        ReplicatedLog log = storageState.log();
        if (log != null) log.setCommitRule(new CommitRule.WhenReplicated());
        var core =
                new MemberCore(
                        settings,
                        membership.self(),
                        membership.state().persistent(),
                        recoverLogState(log),
                        nanos.getAsLong());
        var loop = new MemberLoop(timer, nanos);
        var member =
                new RunningMember(core, loop, membership, storageState, peers, metadata, nanos);
        member.whenFailed(failed::complete);
        loop.start(member);
        RebuildMarker marker = storageState.startupMarker();
        if (marker != null) {
            loop.enqueue(new Event.CorruptionDetected(marker.state(), marker.reason()));
        }
        var started = new Running(loop, member);
        running = started;
        return started;
    }

    /**
     * Reads the log state for the core. Write ids and results are omitted, because the engine
     * detects a duplicate when it applies the entry.
     */
    private static MemberLog.Recovered recoverLogState(@Nullable ReplicatedLog log) {
        if (log == null) return MemberLog.Recovered.EMPTY;
        log.sync(log.lastLsn()).join();
        return new MemberLog.Recovered(
                log.firstLsn(),
                new EpochHistory(log.epochs()),
                log.appliedLsn(),
                Map.of(),
                Map.of());
    }

    /**
     * Handles a coordinator's probe: processes its view, if there is one, and returns this node's
     * status.
     *
     * @param view the view, or null if the probe only requests the status
     * @param uri the address at which the caller knows this node
     * @throws LynseException Unavailable if the member does not respond by the deadline
     */
    public ProbeResult probe(@Nullable GroupView view, String uri, Deadline deadline) {
        if (view != null) shutdown.onProbe();
        Running current = running;
        if (current == null) {
            if (view == null) {
                return new ProbeResult(Optional.empty(), unassigned.report(), Map.of());
            }
            Optional<String> rejection = prepareToJoin(view, uri);
            if (rejection.isPresent()) {
                return new ProbeResult(rejection, unassigned.report(), Map.of());
            }
            current = begin();
        }
        RunningMember member = current.member();
        return await(current.loop().submit(() -> runProbe(member, view, uri)), deadline);
    }

    /**
     * Like {@link #probe}, but never blocks.
     *
     * @param result is completed on the member's thread; never if the member hangs or stops
     * @return false if this node has no view yet, in which case nothing was started
     */
    public boolean tryStartProbe(
            @Nullable GroupView view, String uri, CompletableFuture<ProbeResult> result) {
        Running current = running;
        if (current == null) return false;
        if (view != null) shutdown.onProbe();
        current.loop().execute(() -> result.complete(runProbe(current.member(), view, uri)));
        return true;
    }

    private static ProbeResult runProbe(
            RunningMember member, @Nullable GroupView view, String uri) {
        return new ProbeResult(
                view == null ? Optional.empty() : member.onView(view, uri),
                member.report(),
                member.unreached());
    }

    private synchronized Optional<String> prepareToJoin(GroupView view, String uri) {
        return running != null ? Optional.empty() : unassigned.prepareToJoin(view, uri);
    }

    /**
     * Checks, without blocking, that this node is the primary for the given fence.
     *
     * @throws LynseException StaleEpoch or NotPrimary
     */
    public void requirePrimary(Fence fence) {
        if (MembershipPolicy.onFence(membership.state(), fence, Purpose.WRITE)
                instanceof FenceDecision.Reject(LynseError error)) {
            throw new LynseException(error);
        }
    }

    /**
     * Replicates an entry.
     *
     * @param memory the memory that holds the entry; it is retained until the entry is no longer
     *     needed
     * @param deadline the caller's deadline
     * @return a future that completes on the apply thread when the entry is committed and applied.
     *     A retry with the same write id gets the original result. The future fails with a
     *     LynseException: OutcomeUnknown means that the entry was appended and may still commit,
     *     and any other error means that it was not appended.
     */
    public CompletableFuture<ApplyResult> write(
            Fence fence, ParsedEntry entry, RequestMemory memory, Deadline deadline) {
        requirePrimary(fence);
        Running current = running;
        if (current == null) {
            throw new LynseException(
                    new LynseError.NotPrimary(
                            fence.group(), "this node has not adopted a view of any shard group"));
        }
        acquireRequestPermit();
        PendingWrite write;
        try {
            write = new PendingWrite(storage.log(), entry, memory);
        } catch (RuntimeException refused) {
            requestPermits.release();
            throw refused;
        }
        io.lynse.storage.entry.WriteId id = entry.decoded().writeId();
        RequestKey writeId =
                id.equals(io.lynse.storage.entry.WriteId.NONE)
                        ? null
                        : new RequestKey(id.high(), id.low());
        int frames =
                Math.max(
                        1,
                        (entry.payload().remaining() + MessageWire.FRAME_BYTES_MAX - 1)
                                / MessageWire.FRAME_BYTES_MAX);
        long deadlineNanos = nanos.getAsLong() + deadline.remainingNanos();
        current.loop()
                .execute(
                        () -> current.member().write(fence, write, writeId, frames, deadlineNanos));
        return write.result().whenComplete((done, failed) -> requestPermits.release());
    }

    /**
     * Waits until a read with this fence can be served, that is, until all previously acknowledged
     * writes are applied. A replica needs a lease or a confirmation from its primary. An
     * unconfirmed read sees whatever is applied.
     *
     * @throws LynseException StaleEpoch or NotPrimary; Unavailable if the confirmation times out or
     *     the local data is lost
     */
    public void read(Fence fence, Consistency consistency, Deadline deadline) {
        String lost = storage.quarantineReason();
        if (lost != null) throw new LynseException(new LynseError.Unavailable(lost, RETRY_AFTER));
        Running current = running;
        if (current == null) {
            throw new LynseException(
                    new LynseError.NotPrimary(
                            fence.group(), "this node has not adopted a view of any shard group"));
        }
        if (consistency != Consistency.STRONG && fence.equals(current.member().readableFence())) {
            return;
        }
        boolean leased = consistency == Consistency.LEASED;
        if (leased && current.member().holdsLease(fence)) return;
        boolean isDefault = leased || consistency == Consistency.DEFAULT;
        if (isDefault && canReadBeforePromotion(fence)) return;
        acquireRequestPermit();
        try {
            CompletableFuture<RequestResult> result;
            if (isDefault) {
                result =
                        (leased ? leasedReads : confirmations)
                                .confirm(
                                        fence,
                                        shared ->
                                                submitRead(
                                                        current,
                                                        fence,
                                                        consistency,
                                                        READ_CONFIRMATION_TIMEOUT.toNanos(),
                                                        shared));
            } else {
                // A strong read waits longer, because a dead replica must first be removed from
                // the in-sync set.
                result = new CompletableFuture<>();
                submitRead(current, fence, consistency, deadline.remainingNanos(), result);
            }
            // The core replies by its own deadline. This timeout covers a hung member, so that the
            // caller can try another one.
            switch (awaitUnlessCancelled(
                    result,
                    consistency == Consistency.STRONG
                            ? deadline
                            : deadline.atMost(READ_CONFIRMATION_TIMEOUT.multipliedBy(2)))) {
                case RequestResult.Readable _ -> {}
                case RequestResult.Rejected(LynseError error) -> throw new LynseException(error);
                case RequestResult.Unknown(String reason) ->
                        throw new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
                case RequestResult.Written _ ->
                        throw new IllegalStateException(
                                "Unexpected write result for a read request");
            }
        } finally {
            requestPermits.release();
        }
    }

    private void submitRead(
            Running current,
            Fence fence,
            Consistency consistency,
            long timeoutNanos,
            CompletableFuture<RequestResult> result) {
        long deadlineNanos = nanos.getAsLong() + timeoutNanos;
        current.loop()
                .executeNonBlocking(() ->
                        current.member()
                                .read(
                                        fence,
                                        consistency,
                                        deadlineNanos,
                                        result::complete,
                                        reason ->
                                                result.complete(
                                                        new RequestResult.Unknown(reason))));
    }

    /**
     * Returns whether a restarted primary can serve a read before it is promoted again. Without
     * replicas, no other member could have accepted a write in the meantime.
     */
    private boolean canReadBeforePromotion(Fence fence) {
        PersistentState.Assignment place = membership.state().persistent().assignment();
        return place != null
                && place.view().replicas().isEmpty()
                && storage.quarantineReason() == null
                && MembershipPolicy.onFence(membership.state(), fence, Purpose.READ)
                        instanceof FenceDecision.Serve
                && storage.appliedLsn().equals(storage.lastLsn());
    }

    /**
     * Starts or cancels a switchover. When starting, rejects new writes and waits until all entries
     * are committed.
     *
     * @param begin true to start the switchover, false to cancel it
     * @return whether all entries are committed; false if the deadline passed first or the
     *     switchover was cancelled
     * @throws LynseException StaleEpoch or NotPrimary
     */
    public boolean handOver(Fence fence, boolean begin, Deadline deadline) {
        requirePrimary(fence);
        Running current = running;
        if (current == null
                || !await(
                        current.loop().submit(() -> current.member().handOver(fence, begin)),
                        deadline)) {
            throw new LynseException(
                    new LynseError.NotPrimary(fence.group(), "the node is no longer the primary"));
        }
        return begin
                && ShutdownHandover.awaitCondition(
                        () ->
                                await(current.loop().submit(current.member()::report), deadline)
                                        .handedOver(),
                        deadline);
    }

    /**
     * Marks this replica's data for rebuild at an operator's request.
     *
     * @throws LynseException Conflict if this node is the primary, or does not follow the group in
     *     that epoch yet
     */
    public void markForRebuild(Fence fence, Deadline deadline) {
        Running current = running;
        if (current == null
                || !await(
                        current.loop().submit(() -> current.member().markForRebuild(fence)),
                        deadline)) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "this node is not a replica of shard group "
                                    + fence.group()
                                    + " in epoch "
                                    + fence.epoch()));
        }
    }

    /**
     * Starts to fill this empty member from the object store, or reports the progress.
     *
     * @return the progress, or empty once the manifest is installed
     * @throws LynseException Unavailable if this node has not joined the group; Conflict if it has
     *     other data, or if the attempt has failed
     */
    public Optional<CatchUpProgress> restore(
            String clusterId, ShardGroupId group, RestoreRequest request, Deadline deadline) {
        Running current = running;
        if (current == null || !belongsTo(clusterId, group)) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "this node has not joined shard group " + group + " yet", RETRY_AFTER));
        }
        Optional<String> failure =
                await(current.loop().submit(() -> current.member().restore(request)), deadline);
        if (failure.isPresent()) throw new LynseException(new LynseError.Conflict(failure.get()));
        return MemberRestore.isInstalled(storage, request.manifestKey())
                ? Optional.empty()
                : Optional.of(rebuild.progress());
    }

    /**
     * Returns the fatal error that stopped replication, or null if there is none. Only a restart of
     * the process clears it.
     */
    public @Nullable String failure() {
        Running current = running;
        return current == null ? null : current.member().failure();
    }

    /** Runs the listener, which must not block, once there is a {@link #failure}. */
    public void whenFailed(Runnable listener) {
        var _ = failed.thenRun(listener);
    }

    /**
     * Returns the group and epoch in which this node is the primary and has applied its inherited
     * log, or null. Never blocks.
     */
    public @Nullable Fence servingFence() {
        Running current = running;
        return current == null ? null : current.member().readableFence();
    }

    /** Records that a coordinator omitted a probe, but would notice a shutdown. */
    public void onProbeOmitted() {
        shutdown.onProbe();
    }

    /** Returns whether this node is shutting down. */
    public boolean isDraining() {
        return shutdown.begun();
    }

    /**
     * Returns whether coordinators have stopped probing this node, so that a shutdown should not
     * wait for the cluster.
     */
    public boolean isAbandoned() {
        return shutdown.isAbandoned();
    }

    /**
     * Before shutdown, waits until a replica could take over. Waits only while this node is the
     * primary, all its replicas are stale, and a coordinator is probing it.
     *
     * @throws LynseException Unavailable if the member is hung
     */
    public void awaitReplica(Deadline deadline) {
        Running current = running;
        if (current != null) {
            ShutdownHandover.awaitCondition(
                    () ->
                            shutdown.isAbandoned()
                                    || !await(
                                            current.loop()
                                                    .submit(
                                                            current.member()
                                                                    ::isPrimaryWithoutInSyncReplicas),
                                            Deadline.after(STATUS_TIMEOUT)),
                    deadline);
        }
    }

    /**
     * Before shutdown, returns the read lease, signals to probing coordinators that another member
     * should be promoted, and waits for the promotion. Does not wait if no other member is in sync,
     * or if the probes stop.
     *
     * @throws LynseException Unavailable if the member is hung
     */
    public void drain(Duration maxWait) {
        Running current = running;
        if (current == null) return;
        current.loop().enqueue(new Event.Stopping());
        Deadline deadline = Deadline.after(maxWait);
        shutdown.begin(
                () -> await(current.loop().submit(current.member()::hasInSyncReplicas), deadline),
                maxWait);
    }

    /**
     * Returns whether this node is a primary with in-sync replicas. Also returns true if the member
     * does not respond within a second, because a shutdown cannot wait longer.
     */
    public boolean hasInSyncReplicas() {
        Running current = running;
        if (current == null) return false;
        try {
            return await(
                    current.loop().submit(current.member()::hasInSyncReplicas),
                    Deadline.after(Duration.ofSeconds(1)));
        } catch (LynseException unresponsive) {
            return true;
        }
    }

    /** Returns whether this node is a member of the given cluster and group. */
    public boolean belongsTo(String clusterId, ShardGroupId group) {
        PersistentState.Assignment place = membership.state().persistent().assignment();
        return running != null
                && place != null
                && place.view().clusterId().equals(clusterId)
                && place.view().group().equals(group);
    }

    /**
     * Handles a message from another member. Never blocks.
     *
     * @param onProcessed run when the message has been processed and no longer needs memory, so
     *     that the next one can be received
     * @throws IllegalArgumentException if the message is malformed
     */
    public void onMessage(MemberImage from, MemberMessage message, Runnable onProcessed) {
        Running current = running;
        if (current == null) return;
        ReplicationMessage decoded = MessageWire.message(message);
        Runnable task =
                () -> {
                    try {
                        current.member().onMessage(from, decoded);
                    } finally {
                        onProcessed.run();
                    }
                };
        switch (message.getWhatCase()) {
            case FRAME -> {
                if (EntryPart.isSmall(message.getFrame().getEntryBytes())) {
                    current.loop().executeNonBlocking(task);
                } else {
                    current.loop().execute(task);
                }
            }
            case COMMIT, ACK, ASK_TO_READ, MAY_READ, STILL_PRIMARY, CONFIRMED ->
                    current.loop().executeNonBlocking(task);
            default -> current.loop().execute(task);
        }
    }

    /** Returns the progress of this node's rebuild. */
    public CatchUpProgress rebuildProgress() {
        return rebuild.progress();
    }

    private void acquireRequestPermit() {
        if (!requestPermits.tryAcquire()) {
            throw new LynseException(
                    new LynseError.Overloaded(
                            "too many requests are waiting for this member", RETRY_AFTER));
        }
    }

    /** Leaves the future unchanged, because other reads can share it. */
    private static <T> T awaitUnlessCancelled(CompletableFuture<T> shared, Deadline deadline) {
        CompletableFuture<T> own = shared.copy();
        var cancelled = new LynseError.DeadlineExceeded("the caller cancelled the call");
        try (var _ =
                deadline.control()
                        .onCancel(() -> own.completeExceptionally(new LynseException(cancelled)))) {
            return await(own, deadline);
        }
    }

    private static <T> T await(CompletableFuture<T> future, Deadline deadline) {
        try {
            return future.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw new LynseException(
                    new LynseError.Unavailable("this member did not respond in time", RETRY_AFTER),
                    late);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw stopping();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof LynseException cause) throw cause;
            throw new IllegalStateException(failed.getCause());
        }
    }

    private static LynseException stopping() {
        return new LynseException(new LynseError.Unavailable("this node is stopping", RETRY_AFTER));
    }

    @Override
    public synchronized void close() {
        closed = true;
        Running current = running;
        if (current != null) {
            storage.stopWaitingForDiskSpace(); // the member may be waiting for free disk space
            current.loop().close();
            current.member().close();
        }
        rebuild.close();
    }
}
