package io.lynse.shard.replica;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.Role;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.membership.RuntimeState;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberLog;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReadLease;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;
import io.lynse.shard.transfer.StoredCheckpoints.RestoreRequest;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.directory.RebuildMarker;
import io.lynse.storage.log.LogFailedException;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointReceiver;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the protocol core and executes its effects, in order, on the log, the disk, the network and
 * the metadata. Methods run in tasks of the {@link MemberLoop} unless they say otherwise.
 */
final class RunningMember implements MemberLoop.Member, PeerSender.Node {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    // A few heartbeat intervals.
    private static final Duration PRIMARY_CONTACT_TIMEOUT = Duration.ofSeconds(1);
    // The collections are checked once in this many ticks, and after a report of corruption.
    private static final int TICKS_PER_COLLECTION_CHECK = 20;

    private static final Logger log = LoggerFactory.getLogger(RunningMember.class);

    private final MemberCore core;
    private final MemberLoop loop;
    private final NodeMembership membership;
    private final LocalStorageState storageState;
    private final LongSupplier nanos;
    private final PendingRequests requests = new PendingRequests();
    private final PeerSenders senders;
    private final MetadataRequests metadataRequests;

    private final CurrentStorage storage;
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private int ticks;
    private volatile @Nullable String failure; // null while replication is running
    private volatile @Nullable Fence readableFence;
    private volatile @Nullable ReadLease readyLease;
    private boolean leasesEnabled;

    RunningMember(
            MemberCore core,
            MemberLoop loop,
            NodeMembership membership,
            LocalStorageState storageState,
            ReplicationPeers peers,
            GroupMetadata metadata,
            LongSupplier nanos) {
        this.core = core;
        this.loop = loop;
        this.membership = membership;
        this.storageState = storageState;
        this.nanos = nanos;
        this.senders =
                new PeerSenders(to -> new PeerSender(to, peers, introduction(), this, nanos));
        this.metadataRequests = new MetadataRequests(metadata, loop::execute, this::on);
        this.storage = new CurrentStorage(loop, storageState.log());
    }

    /**
     * Returns the fence with which a default read is served immediately, or null if there is none.
     * This method is thread-safe.
     */
    @Nullable Fence readableFence() {
        return readableFence;
    }

    /**
     * Returns whether a lease lets this replica serve a read at once. This method is thread-safe.
     */
    boolean holdsLease(Fence fence) {
        ReadLease lease = readyLease;
        return lease != null && lease.covers(fence, nanos.getAsLong(), System.currentTimeMillis());
    }

    /** Processes a view, and returns why it was rejected, or empty if it was not. */
    Optional<String> onView(GroupView view, String uri) {
        if (!leasesEnabled && membership.clusterLevel() >= FormatLevel.READ_LEASES.number()) {
            leasesEnabled = true;
            on(new Event.LeasesEnabled());
        }
        Optional<String> rejection = Optional.ofNullable(core.viewRejectionReason(view, uri));
        // A rejected view may name the owners of another cluster, which has its own group of this
        // name.
        if (rejection.isEmpty()) metadataRequests.updateOwners(view);
        // Without metadata owners, the primary must not add replicas to the in-sync set, because it
        // could never remove them.
        boolean noOwners = view.owners().isEmpty();
        GroupView effectiveView =
                noOwners
                        ? view.withReplicas(
                                view.replicas().stream()
                                        .filter(replica -> replica.state() == ReplicaState.ACTIVE)
                                        .toList())
                        : view;
        on(new Event.ViewReceived(effectiveView, uri));
        return rejection;
    }

    /**
     * Returns the fatal error that stopped replication until a restart, or null if there is none.
     * This method is thread-safe.
     */
    @Nullable String failure() {
        return failure;
    }

    /** Registers a listener for the {@link #failure}. This method is thread-safe. */
    void whenFailed(Consumer<String> listener) {
        var _ = failed.thenAccept(listener);
    }

    /**
     * Returns the member's status. A member with a corrupt collection reports its data as corrupt,
     * so that an intact in-sync member is promoted before any data is discarded. A replica that has
     * lost contact with its primary still reports its data as intact, because it may have to take
     * over and lacks only that collection.
     */
    MemberReport report() {
        MemberReport status = core.report(nanos.getAsLong());
        boolean mayHaveToTakeOver =
                status.role() == Role.REPLICA
                        && status.sincePrimaryContact().compareTo(PRIMARY_CONTACT_TIMEOUT) >= 0;
        String corruption =
                status.integrity() != DataIntegrity.INTACT
                        ? null
                        : storageState.corruptCollections();
        if (corruption != null) loop.execute(this::checkCollections);
        return corruption == null
                ? status
                : status.withMissingData(
                        corruption,
                        mayHaveToTakeOver ? DataIntegrity.INTACT : DataIntegrity.CORRUPT);
    }

    /** Returns the members that this node cannot reach, as a map from address to reason. */
    Map<String, String> unreached() {
        return senders.failureReasons();
    }

    /**
     * Starts or cancels a switchover. Returns false, and does nothing, if this node is not the
     * primary of the given epoch.
     */
    boolean handOver(Fence fence, boolean begin) {
        if (!core.runtimeState().isLeading(fence.epoch())) return false;
        on(new Event.HandOver(begin));
        return true;
    }

    /**
     * Marks the local data for rebuild. Returns false, and does nothing, unless this node is a
     * replica of the given group and epoch.
     */
    boolean markForRebuild(Fence fence) {
        RuntimeState current = core.runtimeState();
        PersistentState.Assignment assignment = current.persistent().assignment();
        boolean follows =
                assignment != null
                        && assignment.view().group().equals(fence.group())
                        && current.persistent().seenEpoch().equals(fence.epoch())
                        && current.leadingEpoch().equals(Epoch.NONE);
        if (follows) {
            on(
                    new Event.CorruptionDetected(
                            DataIntegrity.CORRUPT, "an operator requested a rebuild"));
        }
        return follows;
    }

    /**
     * Returns whether this node is a primary with in-sync replicas, any of which could be promoted.
     */
    boolean hasInSyncReplicas() {
        MemberCore.InSyncMembers leading = core.leading();
        return leading != null && leading.members().size() > 1;
    }

    /** Returns whether this node is a primary whose replicas are all out of sync. */
    boolean isPrimaryWithoutInSyncReplicas() {
        return core.isPrimaryWithoutInSyncReplicas();
    }

    void write(
            Fence fence,
            PendingWrite write,
            @Nullable RequestKey id,
            int frames,
            long deadlineNanos) {
        if (!storage.owns(write)) {
            write.onReply(
                    new RequestResult.Rejected(
                            new LynseError.Unavailable(
                                    "this node's data was just replaced by a snapshot from another"
                                            + " member",
                                    RETRY_AFTER)));
            return;
        }
        long request = requests.add(write::onReply, write::abandon);
        on(new Event.Write(request, fence, id, write, frames, deadlineNanos));
    }

    void read(
            Fence fence,
            Event.Consistency consistency,
            long deadlineNanos,
            Consumer<RequestResult> onReply,
            Consumer<String> onAbandoned) {
        long request = requests.add(onReply, onAbandoned);
        on(new Event.Read(request, fence, consistency, deadlineNanos, System.currentTimeMillis()));
    }

    void onMessage(MemberImage from, ReplicationMessage message) {
        // On a full disk, appending would block this thread. The frame is dropped instead, and the
        // primary resends it.
        LogSession current = storage.current();
        if (message instanceof Frame && (current == null || current.log().isStalled())) return;
        on(new Event.Received(from, message));
        if (message instanceof Ack ack
                && current != null
                && current == storage.current()
                && ack.epoch().equals(core.runtimeState().leadingEpoch())) {
            current.followers().confirmed(from, ack.durable());
        }
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Tick) poll();
        List<Effect> decided = core.on(event, nanos.getAsLong());
        readyLease = core.readyLease();
        List<Effect> effects = tryAppendFrame(decided);
        for (Effect effect : effects) {
            if (mayBlock(effect)) {
                loop.runBlocking(() -> executeAll(effects));
                return;
            }
        }
        executeAll(effects);
    }

    @Override
    public long nextTickNanos(long nowNanos) {
        return core.nextTickNanos(nowNanos);
    }

    /** Appends a received entry if the log has room for it, and returns the remaining effects. */
    private List<Effect> tryAppendFrame(List<Effect> effects) {
        return !effects.isEmpty()
                        && effects.getFirst() instanceof Effect.AppendFrame(Frame frame)
                        && storage.require().partialEntry().tryAppendFrame(frame)
                ? effects.subList(1, effects.size())
                : effects;
    }

    /**
     * Returns false only for the effects of heartbeats, fsync requests, commits and successful
     * requests.
     */
    private static boolean mayBlock(Effect effect) {
        if (effect instanceof Effect.Reply(_, var result)) {
            return !(result instanceof RequestResult.Written
                    || result instanceof RequestResult.Readable);
        }
        return !(effect instanceof Effect.Send
                || effect instanceof Effect.Fsync
                || effect instanceof Effect.Apply);
    }

    private void executeAll(List<Effect> effects) {
        effects.forEach(this::execute);
        readableFence = failure != null ? null : core.readableFence();
        LogSession current = storage.current();
        if (current != null) current.followers().setEpoch(core.runtimeState().leadingEpoch());
        storageState.rebuild().cancelUnless(failure != null ? null : core.neededCheckpoint());
    }

    /** Polls for the conditions that produce no event. May run inline. */
    private void poll() {
        String reason = storageState.writeFailure();
        if (reason != null && failure == null) {
            loop.runBlocking(() -> onFailure(new IllegalStateException(reason)));
        }
        if (ticks++ % TICKS_PER_COLLECTION_CHECK == 0) loop.runBlocking(this::checkCollections);
        Lsn first = storage.pollTrimmed();
        if (first != null) loop.runBlocking(() -> on(new Event.Trimmed(first)));
        LogSession session = storage.current();
        if (session != null) session.log().setLaggingMember(hasLaggingMember());
    }

    private boolean hasLaggingMember() {
        PersistentState.Assignment assignment = core.runtimeState().persistent().assignment();
        return assignment != null
                && assignment.view().replicas().stream()
                        .anyMatch(replica -> replica.state() != ReplicaState.ACTIVE);
    }

    /**
     * Marks the local data for rebuild if a collection is corrupt and this node is in contact with
     * a primary. A primary never does so, even after a restart, because no other member may be
     * left. Its data becomes intact again if an operator drops the collection or restores its
     * files.
     *
     * <p>If the process may not access a collection's files, a member of a group stops instead.
     * Another member then takes over, and the intact files are kept. A standalone node and a
     * primary without an in-sync replica serve their other collections.
     */
    private void checkCollections() {
        if (storageState.permissionFailure() instanceof String reason && canBeReplaced()) {
            onFailure(new IllegalStateException(reason));
            return;
        }
        String corruption = storageState.corruptCollections();
        if (corruption != null
                && core.hasPrimaryContact(PRIMARY_CONTACT_TIMEOUT, nanos.getAsLong())) {
            on(new Event.CorruptionDetected(DataIntegrity.CORRUPT, corruption));
        }
    }

    private boolean canBeReplaced() {
        PersistentState.Assignment assignment = core.runtimeState().persistent().assignment();
        return assignment != null
                && (!assignment
                                .view()
                                .primary()
                                .matches(assignment.uri(), core.runtimeState().self())
                        || assignment.view().replicas().stream()
                                .anyMatch(replica -> replica.state() == ReplicaState.ACTIVE));
    }

    @Override
    public void onFailure(Throwable cause) {
        if (failure != null) return;
        String reason = IoErrors.describe(cause);
        failure = reason;
        readableFence = null;
        readyLease = null;
        failed.complete(reason);
        storageState.rebuild().cancelUnless(null);
        for (Effect effect : core.on(new Event.DiskFailed(reason), nanos.getAsLong())) {
            if (effect instanceof Effect.Reply
                    || effect instanceof Effect.LogMessage
                    || effect instanceof Effect.StopShipping) {
                execute(effect);
            }
        }
        requests.abandonAll(reason);
    }

    private void execute(Effect effect) {
        switch (effect) {
            case Effect.Persist(PersistentState persistent) -> persist(persistent);
            case Effect.Append(Lsn lsn, Epoch epoch, _, var payload, _) ->
                    append(lsn, epoch, (PendingWrite) payload);
            case Effect.Fsync _ -> storage.log().requestSync();
            case Effect.AppendFrame(Frame frame) ->
                    storage.require().partialEntry().appendFrame(frame);
            case Effect.Truncate(Lsn from) -> storage.truncate(from);
            case Effect.Apply(Lsn upTo) -> storage.commit(upTo);
            case Effect.Send(var to, var message) -> senders.send(to, message);
            case Effect.Ship(var to, var fence, long stream, Lsn from) -> {
                // A partial entry from an earlier primary is not part of this primary's log.
                storage.dropPartialEntry();
                storage.require().followers().register(to);
                senders.ship(to, fence, stream, from);
            }
            case Effect.StopShipping(var to) -> senders.stopShipping(to);
            case Effect.Propose(var command) ->
                    metadataRequests.submit(assignment().view().group(), command);
            case Effect.ReadGroup _ -> metadataRequests.submit(assignment().view().group(), null);
            case Effect.Reply(long request, var answer) -> requests.complete(request, answer);
            case Effect.LogMessage logMessage -> logMessage(logMessage);
            case Effect.FetchCheckpoint(var from, var epoch, long stream) ->
                    fetch(from, epoch, stream);
            case Effect.InstallCheckpoint(_, long stream) -> install(stream);
            case Effect.MarkForRebuild(var state, String reason) ->
                    ShortageRetry.run(
                            () -> storageState.markForRebuild(new RebuildMarker(state, reason)),
                            loop::backOff);
            case Effect.AppendChecksum(Lsn lsn, Epoch epoch) -> {
                storage.appendChecksum(lsn, epoch);
                senders.onLogAppended(null);
            }
            case Effect.Verify(Lsn lsn) ->
                    storage.verify(lsn, storageState.storage().requestScrub());
        }
    }

    private void fetch(MemberImage from, Epoch epoch, long stream) {
        Fence fence = new Fence(assignment().view().group(), epoch);
        Consumer<CheckpointContents> fetched =
                contents ->
                        loop.enqueue(
                                new Event.CheckpointFetched(epoch, stream, logState(contents)));
        storageState
                .rebuild()
                .fetch(
                        from.uri(),
                        fence,
                        stream,
                        fetched,
                        cause -> loop.execute(() -> onFailure(cause)));
    }

    private static MemberLog.Recovered logState(CheckpointContents contents) {
        return new MemberLog.Recovered(
                contents.firstLsn(),
                new EpochHistory(contents.epochs()),
                contents.applied(),
                Map.of(),
                Map.of());
    }

    /**
     * Continues the restore of a manifest from the object store.
     *
     * @return why the restore has failed or is not possible, or empty if it is running or complete
     */
    Optional<String> restore(RestoreRequest request) {
        if (MemberRestore.isInstalled(storageState.storage(), request.manifestKey()))
            return Optional.empty();
        if (!core.isRestorable()) {
            return Optional.of(
                    "the member has other data, which a restore never replaces; use force-promote");
        }
        // A transfer from a lost primary would occupy the checkpoint receiver forever.
        if (core.neededCheckpoint() != null) {
            core.restore(MemberLog.Recovered.EMPTY).forEach(this::execute);
            storageState.rebuild().cancelUnless(null);
        }
        return storageState
                .rebuild()
                .restore(request, receiver -> loop.submit(() -> installRestored(receiver)));
    }

    private boolean installRestored(CheckpointReceiver receiver) {
        if (!core.isRestorable() || core.neededCheckpoint() != null) return false;
        readyLease = null;
        core.restore(logState(receiver.verified())).forEach(this::execute);
        storage.detach();
        storageState.rebuild().installRestored(receiver);
        attachInstalledLog();
        return true;
    }

    private void install(long stream) {
        storage.detach();
        storageState.rebuild().install(stream);
        attachInstalledLog();
    }

    private void attachInstalledLog() {
        ReplicatedLog current = storageState.log();
        if (current == null) {
            throw new IllegalStateException(
                    "Cannot open the engine from the installed snapshot: "
                            + storageState.lostReason());
        }
        storage.attach(current);
    }

    private void persist(PersistentState persistent) {
        RuntimeState current = core.runtimeState();
        ShortageRetry.run(
                () ->
                        membership.transitionTo(
                                new RuntimeState(
                                        current.self(), persistent, current.leadingEpoch())),
                loop::backOff);
        PersistentState.Assignment assignment = persistent.assignment();
        if (assignment == null) return;
        List<MemberImage> members = assignment.view().members();
        senders.retainOnly(members);
        LogSession session = storage.current();
        if (session != null) session.followers().retainOnly(members);
        if (assignment.isActive(current.self())) storageState.rebuild().onInSync();
    }

    private void append(Lsn lsn, Epoch epoch, PendingWrite write) {
        storage.dropPartialEntry();
        write.append(lsn, epoch);
        senders.onLogAppended(write.asSmallFrame(lsn, epoch));
    }

    private void logMessage(Effect.LogMessage logMessage) {
        var event =
                log.atLevel(logMessage.urgent() ? Level.WARN : Level.INFO)
                        .addKeyValue("epoch_seen", core.runtimeState().persistent().seenEpoch());
        (logMessage.member() == null ? event : event.addKeyValue("member", logMessage.member()))
                .log(logMessage.message());
    }

    private PersistentState.Assignment assignment() {
        PersistentState.Assignment assignment = core.runtimeState().persistent().assignment();
        if (assignment == null) {
            throw new IllegalStateException("This node is not a member of any shard group");
        }
        return assignment;
    }

    private ReplicationPeers.Introduction introduction() {
        PersistentState.Assignment assignment = assignment();
        return new ReplicationPeers.Introduction(
                assignment.view().clusterId(),
                assignment.view().group(),
                new MemberImage(assignment.uri(), core.runtimeState().self()));
    }

    /** Releases resources. Must be called after the loop has stopped. */
    void close() {
        // A member that was moved away stops without a drain.
        if (failure == null) on(new Event.Stopping());
        senders.close();
        requests.abandonAll("the node is stopping");
        if (failure != null) return;
        try {
            storage.dropPartialEntry();
        } catch (LogFailedException full) {
            // The next startup finds the partial entry and drops it.
        }
    }

    // ---- Callbacks from the sender threads

    @Override
    public LogReader read(Lsn from) {
        return storage.log().read(from);
    }

    @Override
    public Lsn committed() {
        return storage.committed();
    }

    @Override
    public void onConnectionRefused(MemberImage member) {
        loop.enqueue(new Event.ConnectionRefused(member));
    }

    @Override
    public void onLogTrimmed() {
        loop.execute(this::poll);
    }

    @Override
    public void onLogUnreadable(Lsn at, RuntimeException cause) {
        String reason = IoErrors.describe(cause);
        loop.execute(() -> {
            LogSession current = storage.current();
            if (current == null
                    || IoErrors.isPermissionDenied(cause)
                    || !current.log().skipCorruptEntry(at)) {
                onFailure(new IllegalStateException(reason));
                return;
            }
            // The entries are already in this node's data files. Only lagging followers
            // need them, and those can fetch a checkpoint.
            log.atWarn()
                    .addKeyValue("lsn", at)
                    .addKeyValue("reason", reason)
                    .log(
                            "skipped corrupt log entries; followers that need them will be"
                                    + " rebuilt from a snapshot");
            poll();
        });
    }
}
