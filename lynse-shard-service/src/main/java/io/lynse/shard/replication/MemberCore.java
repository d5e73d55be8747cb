package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.logs.AlignedTime;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.MembershipPolicy;
import io.lynse.shard.membership.MembershipPolicy.FenceDecision;
import io.lynse.shard.membership.MembershipPolicy.ViewDecision;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.membership.RuntimeState;
import io.lynse.shard.replication.ReplicationMessage.Fenced;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.LeaseHolders;
import io.lynse.shard.replication.ReplicationMessage.Outvoted;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;

/**
 * The replication state machine of one shard group member, as either the primary or a follower. It
 * processes one event at a time, with the time at which the event occurred. The caller executes the
 * returned effects in order before the next event (see {@link Effect}).
 *
 * <p>This class is not thread-safe.
 */
public final class MemberCore {

    /** The precision of timeouts and retries. */
    private static final Duration TIMER_RESOLUTION = Duration.ofMillis(50);

    /** A read under a lease waits this long for a commit before it requests a confirmation. */
    private static final long COMMIT_WAIT_NANOS = Duration.ofMillis(10).toNanos();

    private final ReplicationSettings settings;
    private final MemberLog log;
    private final LocalChecksums checksums = new LocalChecksums();
    private final FollowerReads reads = new FollowerReads();

    private RuntimeState runtime;
    private @Nullable Primary primary;
    private @Nullable Follower follower;
    private @Nullable String failure;
    private DataIntegrity integrity = DataIntegrity.INTACT;
    private String corruptionReason = "";
    private boolean verified; // this process has been the primary, or has caught up with a primary
    // The member was restarted, and no coordinator has probed it since.
    private boolean awaitsFirstView;
    private long readConfirmationDueAtNanos;
    private boolean leasesEnabled;
    private boolean stopping;
    private @Nullable LeaseHolders leaseHolders; // the last announcement of a primary
    // Since this time, the member has not been the primary of the epoch that it last led.
    private long lastLedAtNanos;
    private long probedAtNanos;
    // The last contact with the current primary; without contact, when this process started or
    // learned of the epoch.
    private long lastPrimaryContactAtNanos;

    /**
     * Creates a member from the state on its disk.
     *
     * @param stored the persisted membership state
     * @param found the recovered log state
     * @param nanos the monotonic time, as in {@link #on}
     */
    public MemberCore(
            ReplicationSettings settings,
            NodeId self,
            PersistentState stored,
            MemberLog.Recovered found,
            long nanos) {
        this.settings = settings;
        this.log = new MemberLog(found, settings.deduplicationWindow());
        this.runtime = RuntimeState.started(self, stored);
        this.awaitsFirstView = stored.assignment() != null;
        this.lastPrimaryContactAtNanos = nanos;
        this.probedAtNanos = nanos;
        this.lastLedAtNanos = nanos;
    }

    /**
     * Processes an event and returns its effects.
     *
     * @param nanos the monotonic time, not less than that of the previous event
     */
    public List<Effect> on(Event event, long nanos) {
        var out = new Effects();
        if (primary != null) lastLedAtNanos = nanos;
        switch (event) {
            case Event.Applied(Lsn lsn, var id, var outcome) -> {
                if (integrity == DataIntegrity.LOST) break;
                log.applied(lsn, id, outcome);
                if (primary != null) primary.onApplied(lsn, outcome, out);
                if (follower != null) follower.onApplied(out);
            }
            case Event.Fsynced(Lsn upTo) -> {
                // The disk contents are unknown after a failed fsync.
                if (failure != null || integrity == DataIntegrity.LOST) break;
                log.onFsynced(upTo);
                if (primary != null) primary.onFsynced(out);
                if (follower != null) follower.onFsynced(out);
            }
            case Event.Received(var from, var message) -> onMessage(from, message, nanos, out);
            case Event.Write write -> write(write, nanos, out);
            case Event.Read read -> read(read, nanos, out);
            case Event.ViewReceived(var view, String uri) -> view(view, uri, nanos, out);
            case Event.GroupRead(var group) -> group(group, nanos, out);
            case Event.GroupUnknown() -> {} // the request is retried later
            case Event.ConnectionRefused(var to) -> {
                if (primary != null) primary.onConnectionRefused(to, nanos, out);
                if (follower != null) follower.onConnectionRefused(to);
            }
            case Event.DiskFailed(String reason) -> {
                failure = reason;
                stepDown(reason, out);
                forgetPrimary(reason, out);
            }
            // If another stream has started in the meantime, installing the checkpoint would lose
            // the entries received on it.
            case Event.CheckpointFetched fetched -> {
                if (follower != null && follower.onCheckpointFetched(fetched, out)) {
                    integrity = DataIntegrity.INTACT;
                    corruptionReason = "";
                }
            }
            case Event.ChecksumComputed(Lsn lsn, Checksum sum) -> {
                if (integrity != DataIntegrity.INTACT) break;
                checksums.add(lsn, sum);
                if (primary != null) primary.onChecksumComputed(lsn, nanos, out);
                if (follower != null) follower.onChecksumUpdated(lsn, out);
            }
            case Event.Verified(Lsn lsn) -> {
                checksums.onVerified(lsn);
                if (primary != null) primary.onVerified(out);
                if (follower != null) follower.onChecksumUpdated(lsn, out);
            }
            case Event.CorruptionDetected(var state, String reason) ->
                    markCorrupt(state, reason, out);
            case Event.Trimmed(Lsn first) -> log.trimmedTo(first);
            case Event.HandOver(boolean begin) -> {
                if (primary != null) primary.handOver(begin, nanos, out);
            }
            case Event.LeasesEnabled() -> {
                leasesEnabled = true;
                if (primary != null) primary.enableLeases(out);
            }
            case Event.Stopping() -> {
                if (!stopping && leasesEnabled && follower != null) follower.returnLease(out);
                stopping = true;
            }
            case Event.Tick() -> tick(nanos, out);
        }
        if (primary != null && primary.isOutvoted()) {
            markCorrupt(
                    DataIntegrity.CORRUPT, "its checksum differs from that of the majority", out);
        }
        MemberImage successor = primary == null ? null : primary.successor();
        // The state is LOST, not CORRUPT. This node lacks acknowledged writes, so it must not be
        // promoted even while the successor is down.
        if (successor != null) {
            markCorrupt(
                    DataIntegrity.LOST,
                    "the node started from an old copy of its disk: "
                            + successor
                            + " has applied entries that it lacks",
                    out);
        }
        verified |= primary != null || (follower != null && follower.hasCaughtUp());
        return out.all();
    }

    /**
     * Returns the time of the next {@link Event.Tick}, which is after {@code nanos}. An idle member
     * needs one tick per heartbeat interval. Any event can make the result earlier, but never
     * postpones a tick that is already scheduled.
     */
    public long nextTickNanos(long nanos) {
        long regularNanos = nextRegularTickNanos(nanos);
        if (!reads.awaitsCommit() || readConfirmationDueAtNanos - regularNanos >= 0) {
            return regularNanos;
        }
        return readConfirmationDueAtNanos - nanos > 0 ? readConfirmationDueAtNanos : nanos + 1;
    }

    private long nextRegularTickNanos(long nanos) {
        if (usesIdleInterval(nanos)) {
            long idleTickAtNanos = AlignedTime.next(nanos, settings.idleHeartbeat());
            // A follower needs no earlier tick, because the transport reports a dead primary.
            if (isIdleUntil(primary != null ? idleTickAtNanos : nanos)) return idleTickAtNanos;
        }
        long heartbeatAtNanos = AlignedTime.next(nanos, settings.heartbeat());
        return isIdleUntil(heartbeatAtNanos)
                ? heartbeatAtNanos
                : AlignedTime.next(nanos, TIMER_RESOLUTION);
    }

    private boolean usesIdleInterval(long nanos) {
        return primary != null
                ? primary.usesIdleInterval(nanos)
                : follower != null && follower.isIdle();
    }

    /** Returns how long the primary has been silent, without the idle grace period. */
    private long primarySilenceNanos(long nanos) {
        return follower == null
                ? nanos - lastPrimaryContactAtNanos
                : follower.silenceNanos(lastPrimaryContactAtNanos, nanos);
    }

    /**
     * Returns the silence that the coordinator compares with its detection time. A punctual idle
     * primary must not appear lost, even if that time is short. Once a heartbeat is overdue, the
     * grace period counts too, so that it does not delay the failover.
     */
    private Duration reportedPrimarySilence(long nanos) {
        long silenceNanos = primarySilenceNanos(nanos);
        return Duration.ofNanos(
                settings.isHeartbeatOverdue(silenceNanos)
                        ? nanos - lastPrimaryContactAtNanos
                        : silenceNanos);
    }

    private boolean isIdleUntil(long nanos) {
        if (!reads.isEmpty() || !log.applied().equals(log.last())) return false;
        if (primary != null) return primary.isIdleUntil(nanos);
        return follower == null || primarySilenceNanos(nanos) <= 2 * settings.heartbeat().toNanos();
    }

    /**
     * Returns whether this member is a follower and has received a message from its primary within
     * the given duration, which the idle grace period extends.
     */
    public boolean hasPrimaryContact(Duration within, long nanos) {
        return follower != null && primarySilenceNanos(nanos) < within.toNanos();
    }

    /** Returns whether a checkpoint from the object store may replace this member's data. */
    public boolean isRestorable() {
        return primary == null
                && failure == null
                && integrity == DataIntegrity.INTACT
                && log.last().equals(Lsn.NONE);
    }

    /**
     * Ends the replication stream of a {@linkplain #isRestorable restorable} member, and replaces
     * its log state. A primary that returns must start a new stream, which reconciles the new log.
     */
    public List<Effect> restore(MemberLog.Recovered found) {
        if (!isRestorable()) throw new IllegalStateException("the member is not empty");
        var out = new Effects();
        forgetPrimary("the member is being restored from the object store", out);
        log.reset(found);
        checksums.clear();
        return out.all();
    }

    public MemberReport report(long nanos) {
        MembershipPolicy.Report membership = MembershipPolicy.report(runtime);
        return new MemberReport(
                membership.role(),
                primary != null,
                runtime.persistent().seenEpoch(),
                runtime.persistent().ledEpoch(),
                log.history().lastEpoch(),
                log.last(),
                log.applied(),
                !verified,
                primary != null ? Duration.ZERO : reportedPrimarySilence(nanos),
                follower != null && follower.refused(),
                primary != null && primary.isHandedOver(),
                failure != null ? DataIntegrity.UNCERTAIN : integrity,
                primary == null ? null : primary.divergence(),
                primary == null ? Lsn.NONE : primary.agreed(),
                failure != null
                        ? failure
                        : integrity != DataIntegrity.INTACT
                                ? corruptionReason
                                : membership.problem());
    }

    /**
     * Returns the runtime state. Its persistent part is durable once the effects of the last event
     * have been executed.
     */
    public RuntimeState runtimeState() {
        return runtime;
    }

    /** Returns the reason why this member would reject the view, or null if it would not. */
    public @Nullable String viewRejectionReason(GroupView view, String uri) {
        return MembershipPolicy.onView(runtime, view, uri, hasUnassignedData())
                        instanceof ViewDecision.Reject(var reason)
                ? reason
                : null;
    }

    /**
     * Returns the fence with which a default {@link Event.Read} would be served immediately, or
     * null if no read would be.
     */
    public @Nullable Fence readableFence() {
        PersistentState.Assignment assignment = runtime.persistent().assignment();
        Primary leading = primary;
        if (leading == null || assignment == null || failure != null || !leading.canServeReads()) {
            return null;
        }
        return new Fence(assignment.view().group(), leading.epoch());
    }

    /**
     * Returns the lease under which reads can be served without an event, or null. A caller that
     * shares it with other threads must do so before it executes the effects of the last event,
     * because an acknowledgement lets the primary commit entries that are not applied here yet.
     */
    public @Nullable ReadLease readyLease() {
        return follower == null ? null : follower.readyLease();
    }

    /**
     * Returns the in-sync set, or null if this member is not the primary. Used by status pages and
     * tests.
     */
    public @Nullable InSyncMembers leading() {
        return primary == null
                ? null
                : new InSyncMembers(
                        primary.epoch(),
                        primary.committed(),
                        List.copyOf(primary.inSyncSet().members()));
    }

    /** Returns whether this member is the primary and has replicas, none of which is in sync. */
    public boolean isPrimaryWithoutInSyncReplicas() {
        return primary != null && primary.hasNoInSyncReplica();
    }

    /**
     * The primary's in-sync set.
     *
     * @param committed the primary's committed LSN
     */
    public record InSyncMembers(Epoch epoch, Lsn committed, List<MemberImage> members) {}

    /**
     * Returns the stream whose checkpoint is being fetched or is ready to be installed, or null if
     * no checkpoint is needed.
     */
    public @Nullable NeededCheckpoint neededCheckpoint() {
        Follower current = follower;
        return current != null && current.isFetchingCheckpoint()
                ? new NeededCheckpoint(current.epoch(), current.stream())
                : null;
    }

    /** Identifies the stream that needs a checkpoint. See {@link Effect.FetchCheckpoint}. */
    public record NeededCheckpoint(Epoch epoch, long stream) {}

    private void onMessage(MemberImage from, ReplicationMessage message, long nanos, Effects out) {
        PersistentState persistent = runtime.persistent();
        Epoch epoch = message.epoch();
        PersistentState.Assignment assignment = persistent.assignment();
        // A failed or unassigned member does not respond.
        if (failure != null || assignment == null) return;
        if (!message.fence().group().equals(assignment.view().group())) {
            // This disk belongs to another group than the sender expects, so their epochs and
            // streams are unrelated.
            out.add(
                    new Effect.LogMessage(
                            "rejected a message for shard group "
                                    + message.fence().group()
                                    + "; this data directory belongs to group "
                                    + assignment.view().group(),
                            from));
            return;
        }
        if (message instanceof Fenced) {
            if (epoch.compareTo(persistent.seenEpoch()) > 0) {
                advanceEpoch(epoch, "epoch " + epoch + " has begun", out);
            }
            return;
        }
        if (epoch.compareTo(persistent.seenEpoch()) < 0) {
            out.add(
                    new Effect.LogMessage(
                            "rejected a message from old epoch "
                                    + epoch
                                    + "; the highest known epoch is "
                                    + persistent.seenEpoch(),
                            from));
            out.send(
                    from, new Fenced(new Fence(assignment.view().group(), persistent.seenEpoch())));
            return;
        }
        if (message instanceof Outvoted outvoted) {
            if (follower != null
                    && from.equals(follower.primary())
                    && follower.appliesToCurrentData(outvoted)) {
                markCorrupt(
                        DataIntegrity.CORRUPT,
                        "its checksum differs from that of the majority at LSN " + outvoted.lsn(),
                        out);
            }
        } else if (message instanceof Hello hello) {
            onHello(from, hello, nanos, out);
        } else if (primary != null && epoch.equals(primary.epoch())) {
            primary.onMessage(from, message, nanos, out);
        } else if (follower != null
                && epoch.equals(follower.epoch())
                && from.equals(follower.primary())) {
            lastPrimaryContactAtNanos = nanos;
            if (message instanceof LeaseHolders announced) {
                leaseHolders = announced;
            } else {
                follower.onMessage(message, nanos, out);
            }
        }
    }

    private void onHello(MemberImage from, Hello hello, long nanos, Effects out) {
        PersistentState.Assignment assignment = runtime.persistent().assignment();
        if (assignment != null && !assignment.uri().equals(hello.to().uri())) {
            // This disk is a copy of another member's disk, so its log is not the one that the
            // primary addresses.
            out.add(
                    new Effect.LogMessage(
                            "rejected a stream for "
                                    + hello.to()
                                    + "; this data directory belongs to the member at "
                                    + assignment.uri(),
                            from));
            return;
        }
        // An epoch has only one primary.
        if (primary != null && primary.epoch().equals(hello.epoch())) return;
        lastPrimaryContactAtNanos = nanos;
        if (hello.epoch().compareTo(runtime.persistent().seenEpoch()) > 0) {
            advanceEpoch(hello.epoch(), "epoch " + hello.epoch() + " has begun", out);
        }
        boolean outdated =
                follower != null
                        && follower.epoch().equals(hello.epoch())
                        && follower.stream() >= hello.stream();
        if (!outdated) {
            follower =
                    new Follower(
                            settings,
                            from,
                            hello,
                            log,
                            checksums,
                            reads,
                            integrity == DataIntegrity.INTACT,
                            out);
        }
    }

    private void write(Event.Write write, long nanos, Effects out) {
        if (rejectIfUnusable(write.request(), write.fence(), out)) return;
        switch (fence(write.fence(), out)) {
            case FenceDecision.Serve _ -> requirePrimary().write(write, nanos, out);
            case FenceDecision.Reject(var error) ->
                    out.reply(write.request(), new RequestResult.Rejected(error));
            case FenceDecision.StepDown(_, var error) ->
                    out.reply(write.request(), new RequestResult.Rejected(error));
        }
    }

    private void read(Event.Read read, long nanos, Effects out) {
        if (rejectIfUnusable(read.request(), read.fence(), out)) return;
        if (read.consistency() == Event.Consistency.UNCONFIRMED) {
            serveUnconfirmedRead(read, out);
            return;
        }
        switch (fence(read.fence(), out)) {
            case FenceDecision.Serve _ -> requirePrimary().read(read, nanos, out);
            case FenceDecision.StepDown(_, var error) ->
                    out.reply(read.request(), new RequestResult.Rejected(error));
            case FenceDecision.Reject(var error) -> {
                Follower from = follower;
                boolean accepted =
                        from != null
                                && read.consistency() != Event.Consistency.STRONG
                                && from.epoch().equals(read.fence().epoch())
                                && readOnReplica(from, read, nanos, out);
                if (!accepted) out.reply(read.request(), new RequestResult.Rejected(error));
            }
        }
    }

    /** Serves a read under the lease, or requests its confirmation. Returns false if it cannot. */
    private boolean readOnReplica(Follower from, Event.Read read, long nanos, Effects out) {
        boolean leased =
                read.consistency() == Event.Consistency.LEASED
                        && leasesEnabled
                        && settings.readLeases()
                        && !stopping;
        boolean wasWaiting = reads.hasUnconfirmed();
        if (leased && from.tryLeasedRead(read, nanos, out)) {
            long dueNanos = nanos + COMMIT_WAIT_NANOS;
            if (!wasWaiting || dueNanos - readConfirmationDueAtNanos < 0) {
                readConfirmationDueAtNanos = dueNanos;
            }
            return true;
        }
        if (!canConfirmReads(from, nanos)) return false;
        readConfirmationDueAtNanos = nanos + settings.retry().toNanos();
        if (leased) {
            from.requestLease(reads.add(read), nanos, read.wallMillis(), out);
        } else {
            from.requestReadConfirmation(reads.add(read), out);
        }
        return true;
    }

    /**
     * Returns whether the primary is able to confirm reads. If it is down, the read is rejected
     * immediately, so that the caller can try another member or an unconfirmed read.
     */
    private boolean canConfirmReads(Follower from, long nanos) {
        return from.isRunning()
                && !from.refused()
                && primarySilenceNanos(nanos) < settings.replicationTimeout().toNanos();
    }

    /**
     * Serves a read regardless of its epoch, because the caller cannot learn the current epoch. A
     * member that was stale in its latest view rejects the read, because it may be far behind.
     */
    private void serveUnconfirmedRead(Event.Read read, Effects out) {
        PersistentState.Assignment assignment = runtime.persistent().assignment();
        boolean complete =
                assignment != null
                        && assignment.view().group().equals(read.fence().group())
                        && assignment.isActive(runtime.self());
        out.reply(
                read.request(),
                complete
                        ? new RequestResult.Readable(log.applied())
                        : new RequestResult.Rejected(
                                new LynseError.NotPrimary(
                                        read.fence().group(),
                                        "the node was not in the in-sync set in its latest view of"
                                                + " the group")));
    }

    /**
     * Rejects the request if the disk has failed or the local data is lost, and returns whether it
     * did.
     */
    private boolean rejectIfUnusable(long request, Fence fence, Effects out) {
        String reason =
                failure != null
                        ? failure
                        : integrity == DataIntegrity.LOST ? corruptionReason : null;
        if (reason != null) {
            out.reply(
                    request,
                    new RequestResult.Rejected(new LynseError.NotPrimary(fence.group(), reason)));
        }
        return reason != null;
    }

    /**
     * Marks the local data for rebuild. A replica then accepts only a checkpoint. A primary keeps
     * serving the data that it can read until an intact member is promoted, because there may be no
     * such member. If the data is lost, the member serves nothing.
     */
    private void markCorrupt(DataIntegrity state, String reason, Effects out) {
        if (state.compareTo(integrity) <= 0) return;
        integrity = state;
        corruptionReason = reason;
        out.add(new Effect.MarkForRebuild(state, reason));
        out.add(new Effect.LogMessage("local data is " + state.text() + ": " + reason, null));
        if (state == DataIntegrity.LOST) {
            stepDown(reason, out);
            log.reset(MemberLog.Recovered.EMPTY);
        }
        if (primary != null) primary.markCorrupt();
        if (follower != null) follower.reportCorruption(out);
        PersistentState.Assignment assignment = runtime.persistent().assignment();
        if (assignment != null) reads.rejectAll(assignment.view().group(), reason, out);
    }

    /** Checks a request's epoch. A higher epoch is persisted before the reply. */
    private FenceDecision fence(Fence fence, Effects out) {
        FenceDecision decision =
                MembershipPolicy.onFence(runtime, fence, MembershipPolicy.Purpose.WRITE);
        if (decision instanceof FenceDecision.StepDown(var next, _)) {
            advanceEpoch(
                    next.persistent().seenEpoch(),
                    "a request carried the newer epoch " + next.persistent().seenEpoch(),
                    out);
        }
        return decision;
    }

    private void view(GroupView view, String uri, long nanos, Effects out) {
        switch (MembershipPolicy.onView(runtime, view, uri, hasUnassignedData())) {
            case ViewDecision.Keep() -> awaitsFirstView = false;
            case ViewDecision.Reject(var reason) ->
                    out.add(new Effect.LogMessage("rejected a view: " + reason, null));
            case ViewDecision.Adopt(var next) -> {
                // A promotion in the first view was decided before this process started. If the
                // disk is an old copy, the
                // member may have led that epoch already. It waits for a new promotion, which
                // checks its log.
                adopt(
                        awaitsFirstView
                                ? new RuntimeState(next.self(), next.persistent(), Epoch.NONE)
                                : next,
                        view,
                        nanos,
                        out);
                awaitsFirstView = false;
            }
        }
    }

    private boolean hasUnassignedData() {
        return runtime.persistent().assignment() == null && !log.last().equals(Lsn.NONE);
    }

    private void adopt(RuntimeState next, GroupView view, long nanos, Effects out) {
        Epoch before = runtime.leadingEpoch();
        Primary.Predecessor predecessor = predecessorOf(view.primaryEpoch(), nanos);
        if (!next.persistent().ledEpoch().equals(runtime.persistent().ledEpoch())) {
            lastLedAtNanos = nanos;
        }
        if (next.persistent().seenEpoch().compareTo(runtime.persistent().seenEpoch()) > 0) {
            lastPrimaryContactAtNanos = nanos;
        }
        out.add(new Effect.Persist(next.persistent()));
        if (next.leadingEpoch().equals(before)) {
            runtime = next;
            if (primary != null) {
                primary.onView(view.version(), view.durability().minActiveMembers(), out);
            }
            if (follower != null && follower.epoch().compareTo(next.persistent().seenEpoch()) < 0) {
                forgetPrimary("epoch " + next.persistent().seenEpoch() + " has begun", out);
            }
            return;
        }
        stepDown("epoch " + view.primaryEpoch() + " has begun", out);
        runtime = next;
        forgetPrimary("epoch " + view.primaryEpoch() + " has begun", out);
        if (next.leadingEpoch().equals(Epoch.NONE)
                || failure != null
                || integrity == DataIntegrity.LOST) {
            return;
        }
        var self = new MemberImage(view.primary().uri(), next.self());
        primary =
                new Primary(
                        settings,
                        view.durability(),
                        self,
                        view.toImage(self),
                        log,
                        checksums,
                        predecessor,
                        nanos,
                        out);
        if (leasesEnabled) primary.enableLeases(out);
        // The promotion was decided before the corruption was known.
        if (integrity != DataIntegrity.INTACT) primary.markCorrupt();
        out.add(
                new Effect.LogMessage(
                        "became primary in epoch " + next.leadingEpoch() + " at LSN " + log.last(),
                        self));
    }

    private Primary.@Nullable Predecessor predecessorOf(Epoch epoch, long nanos) {
        if (!leasesEnabled || epoch.equals(Epoch.NONE.next())) return null;
        // A restarted primary knows that it has granted nothing since.
        boolean succeedsItself = runtime.persistent().ledEpoch().next().equals(epoch);
        return new Primary.Predecessor(leaseHolders, succeedsItself ? lastLedAtNanos : nanos);
    }

    private void group(ShardGroupImage group, long nanos, Effects out) {
        if (primary == null || !primary.epoch().equals(group.epoch())) {
            // A metadata read carries no view, so the assignment stays unchanged. It can still show
            // that the epoch has ended.
            if (group.epoch().compareTo(runtime.persistent().seenEpoch()) > 0) {
                advanceEpoch(group.epoch(), "epoch " + group.epoch() + " has begun", out);
            }
            return;
        }
        primary.onGroupRead(group, nanos, out);
    }

    private void tick(long nanos, Effects out) {
        if (primary != null) primary.tick(nanos, out);
        reads.expire(nanos, out);
        long heartbeatNanos = settings.heartbeat().toNanos();
        if (follower != null
                && settings.isHeartbeatOverdue(primarySilenceNanos(nanos))
                && nanos - probedAtNanos >= heartbeatNanos) {
            probedAtNanos = nanos;
            follower.probePrimary(out);
        }
        if (follower != null && reads.hasUnconfirmed() && nanos - readConfirmationDueAtNanos >= 0) {
            readConfirmationDueAtNanos = nanos + settings.retry().toNanos();
            follower.requestReadConfirmation(reads.round(), out);
        }
    }

    /** Persists a higher epoch, and stops acting as the primary or a follower of the old epoch. */
    private void advanceEpoch(Epoch epoch, String reason, Effects out) {
        PersistentState persistent = runtime.persistent();
        RuntimeState next =
                new RuntimeState(
                        runtime.self(),
                        new PersistentState(persistent.assignment(), epoch, persistent.ledEpoch()),
                        Epoch.NONE);
        out.add(new Effect.Persist(next.persistent()));
        stepDown(reason, out);
        runtime = next;
        forgetPrimary(reason, out);
    }

    private void stepDown(String reason, Effects out) {
        Primary previous = primary;
        if (previous == null) return;
        primary = null;
        previous.stepDown(reason, out);
        out.add(new Effect.LogMessage("stepped down as primary: " + reason, null));
    }

    private void forgetPrimary(String reason, Effects out) {
        follower = null;
        PersistentState.Assignment assignment = runtime.persistent().assignment();
        if (assignment != null) reads.rejectAll(assignment.view().group(), reason, out);
    }

    private Primary requirePrimary() {
        Primary leading = primary;
        if (leading == null) {
            throw new IllegalStateException(
                    "The runtime state marks this node as the primary of epoch "
                            + runtime.leadingEpoch()
                            + ", but it has no Primary instance");
        }
        return leading;
    }
}
