package io.lynse.tests.simulation;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReadLease;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One run of a node, from start to crash. It hosts the production state machine and executes its
 * effects on the simulated disk and network.
 */
final class SimProcess {

    private record PendingRequest(Consumer<SimNode.NodeResponse> reply, int key, long arrivedAt) {}

    private static final long CHECKPOINT_ATTEMPT_INTERVAL = 50 * World.MILLI;

    private final Simulation simulation;
    private final World world;
    private final RandomSource random;
    private final SimNode node;
    private final MemberCore core;
    private final LogShipping shipping;

    private SimRows rows;
    private long applied;
    private long applyTo;
    private boolean applying;
    private @Nullable SimDisk fetched;

    private boolean ended;
    private boolean diskFailed; // no further fsync completes
    private boolean paused;
    private boolean leasesEnabled;
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final Map<Long, PendingRequest> pendingRequests = new HashMap<>();
    private long lastRequest;
    private long scheduledTicks; // only the latest one is delivered
    private @Nullable Long tickAtNanos;

    SimProcess(Simulation simulation, SimNode node, ReplicationSettings settings) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.random = node.random;
        this.node = node;
        SimDisk disk = node.disk;
        shipping = new LogShipping(simulation, node);
        rows = disk.rowsAtCheckpoint();
        applied = disk.checkpointLsn();
        applyTo = applied;
        core = new MemberCore(settings, disk.node, disk.state, disk.recoveredLog(), node.nanos());
        scheduleTick();
        schedule(CHECKPOINT_ATTEMPT_INTERVAL, this::maybeCheckpoint);
    }

    long applied() {
        return applied;
    }

    SimRows rows() {
        return rows;
    }

    MemberCore.@Nullable InSyncMembers leading() {
        return core.leading();
    }

    /** Ends the process and cancels all its pending work. */
    void end() {
        ended = true;
        if (simulation.hasIdlePeriods) breakConnections();
    }

    /** A peer reconnects when its connection breaks, even if it has nothing to send. */
    private void breakConnections() {
        MemberImage self = node.identity();
        for (SimNode peer : node.group.nodes) {
            world.schedule(
                    100 * World.MILLI,
                    () -> {
                        if (peer.isUp()
                                && simulation.network.isConnectionRefused(
                                        peer.address, node.address)) {
                            peer.deliver(new Event.ConnectionRefused(self));
                        }
                    });
        }
    }

    boolean isPaused() {
        return paused;
    }

    void pause() {
        paused = true;
    }

    /** Resumes the process, which runs {@code first} before all deferred work. */
    void resume(Runnable first) {
        paused = false;
        first.run();
        while (!deferred.isEmpty() && !paused && !ended) deferred.remove().run();
    }

    // ---- requests

    void probe(GroupView view, Consumer<MemberReport> reply) {
        whenAwake(() -> {
            if (!leasesEnabled && view.metaEpoch() >= simulation.leasesFromMetaEpoch) {
                leasesEnabled = true;
                handle(new Event.LeasesEnabled());
            }
            handle(new Event.ViewReceived(view, node.uri));
            if (!ended) reply.accept(report());
        });
    }

    void report(Consumer<MemberReport> reply) {
        whenAwake(() -> reply.accept(report()));
    }

    private MemberReport report() {
        MemberReport report = core.report(node.nanos());
        simulation.corruption.onReport(node, report);
        return report;
    }

    DataIntegrity dataIntegrity() {
        return core.report(node.nanos()).integrity();
    }

    /**
     * Submits a request.
     *
     * @param request creates the event from the request number
     */
    void submit(LongFunction<Event> request, int key, Consumer<SimNode.NodeResponse> reply) {
        whenAwake(() -> {
            long number = ++lastRequest;
            pendingRequests.put(number, new PendingRequest(reply, key, world.now()));
            Event event = request.apply(number);
            if (isCoveredByLease(event)) {
                world.counts.leasedReads++;
                respond(number, new RequestResult.Readable(new Lsn(applied)));
            } else {
                handle(event);
            }
        });
    }

    /** A node serves such a read without an event. A planted bug needs the event. */
    private boolean isCoveredByLease(Event event) {
        return simulation.bug.equals(PlantedBug.NONE)
                && event instanceof Event.Read read
                && read.consistency() == Event.Consistency.LEASED
                && core.readyLease() instanceof ReadLease lease
                && lease.covers(read.fence(), node.nanos(), read.wallMillis());
    }

    void receive(MemberImage from, ReplicationMessage message) {
        deliver(new Event.Received(from, message));
    }

    void failDisk() {
        diskFailed = true;
        deliver(new Event.DiskFailed("the disk fails"));
    }

    void deliver(Event event) {
        whenAwake(() -> handle(event));
    }

    // ---- event loop

    /** Schedules the tick that the core requests, as a node's member loop does. */
    private void scheduleTick() {
        long dueNanos = core.nextTickNanos(node.nanos());
        if (tickAtNanos != null && dueNanos - tickAtNanos >= 0) return;
        tickAtNanos = dueNanos;
        long number = ++scheduledTicks;
        schedule(
                node.clock.until(dueNanos),
                () -> {
                    if (number != scheduledTicks) return;
                    tickAtNanos = null;
                    handle(new Event.Tick());
                });
    }

    private void maybeCheckpoint() {
        schedule(CHECKPOINT_ATTEMPT_INTERVAL, this::maybeCheckpoint);
        SimDisk disk = node.disk;
        if (random.chance(0.02) && applied > disk.checkpointLsn() && disk.rebuildMark() == null) {
            disk.checkpoint(rows, applied);
            if (random.chance(simulation.trimProbability)) {
                disk.trim();
                handle(new Event.Trimmed(new Lsn(disk.first())));
            }
        }
    }

    /** Passes an event to the state machine immediately, even if the process is paused. */
    void handle(Event event) {
        if (event instanceof Event.Received(var from, var message)) {
            node.group.corruptionChecks.onMessage(node, from, message);
        }
        for (Event delivered : simulation.bug.events(node, event)) {
            if (ended) return;
            var effects = simulation.bug.effects(node, core.on(delivered, node.nanos()));
            node.group.checkPrimary(node);
            node.group.oracle.afterEvent(node);
            for (Effect effect : effects) {
                if (simulation.crashesBetweenEffects()) {
                    node.crash();
                    simulation.restartLater(node);
                    return;
                }
                execute(effect);
            }
        }
        scheduleTick();
    }

    private void execute(Effect effect) {
        SimDisk disk = node.disk;
        switch (effect) {
            case Effect.Persist(var persistentState) -> {
                disk.state = persistentState;
                node.group.onEpochLed(persistentState.ledEpoch());
            }
            case Effect.Append(var lsn, var epoch, var id, var payload, int frames) -> {
                disk.append(new SimEntry(epoch, id, (SimEntry.Change) payload, frames));
                shipping.sendPendingToAll();
            }
            case Effect.AppendFrame(Frame frame) -> {
                if (frame.last()) disk.append(entry(frame));
            }
            case Effect.AppendChecksum(Lsn lsn, Epoch epoch) -> {
                disk.append(SimEntry.checksum(epoch, lsn.value()));
                shipping.sendPendingToAll();
            }
            case Effect.Verify(Lsn lsn) -> verify(lsn);
            case Effect.MarkForRebuild(var state, String reason) -> {
                node.group.corruptionChecks.onMarkedForRebuild(node, reason);
                disk.markForRebuild(state, reason);
            }
            case Effect.Fsync(Lsn upTo) -> fsync(upTo);
            case Effect.Truncate(Lsn from) -> {
                node.group.oracle.onTruncate(node, from.value());
                disk.truncateFrom(from.value());
                node.group.checkInSyncMembers();
            }
            case Effect.Apply(Lsn upTo) -> applyUpTo(upTo.value());
            case Effect.Send(var to, var message) -> {
                if (message instanceof ReplicationMessage.Ack ack && ack.idle()) {
                    world.counts.idleHeartbeats++;
                }
                if (message instanceof ReplicationMessage.ReadGrant) {
                    node.group.onGrant(to, message.epoch());
                }
                if (message instanceof ReplicationMessage.Accept(_, _, Lsn keep, _)) {
                    onStreamStart(to, keep);
                }
                node.trace(
                        10 + message.getClass().getSimpleName().length(),
                        () -> "-> " + to + " " + message);
                MemberImage from = node.identity();
                simulation.sendToNode(
                        node.address, to.uri(), receiver -> receiver.receive(from, message));
                if (simulation.network.isConnectionRefused(
                        node.address, SimNetwork.addressOf(to.uri()))) {
                    schedule(World.MILLI, () -> handle(new Event.ConnectionRefused(to)));
                }
            }
            case Effect.Ship(var to, var fence, long stream, Lsn from) ->
                    shipping.start(to, fence, stream, from);
            case Effect.StopShipping(var to) -> shipping.stop(to);
            case Effect.Propose(var command) -> {
                node.group.corruptionChecks.onProposal(node, command);
                simulation.metadata(node, command, reply -> schedule(0, () -> handle(reply)));
            }
            case Effect.ReadGroup() ->
                    simulation.metadata(node, null, reply -> schedule(0, () -> handle(reply)));
            case Effect.FetchCheckpoint(var from, var epoch, long stream) ->
                    schedule(
                            random.between(20 * World.MILLI, 300 * World.MILLI),
                            () -> fetch(from, epoch, stream));
            case Effect.InstallCheckpoint _ -> install();
            case Effect.Reply(long request, var result) -> respond(request, result);
            case Effect.LogMessage(String what, var member, _) ->
                    node.trace(20, () -> what + (member == null ? "" : " (" + member + ")"));
        }
    }

    private void onStreamStart(MemberImage follower, Lsn keep) {
        MemberCore.InSyncMembers leading = core.leading();
        if (leading != null) {
            node.group.oracle.onStreamStart(
                    follower,
                    leading.members().contains(follower),
                    keep.value(),
                    leading.committed().value());
        }
    }

    private void fsync(Lsn upTo) {
        SimDisk disk = node.disk;
        long truncations = disk.truncations();
        schedule(
                node.fsyncTime(),
                () -> {
                    if (diskFailed || node.disk != disk || disk.truncations() != truncations) {
                        return;
                    }
                    disk.markDurable(upTo.value());
                    handle(new Event.Fsynced(upTo));
                });
    }

    private static SimEntry entry(Frame frame) {
        RequestKey id = frame.writeId();
        return id == null
                ? SimEntry.checksum(frame.entryEpoch(), frame.lsn().value())
                : new SimEntry(
                        frame.entryEpoch(),
                        id,
                        (SimEntry.Change) frame.payload(),
                        frame.index() + 1);
    }

    /** Simulates a scrub, which verifies all rows and files against their stored checksums. */
    private void verify(Lsn lsn) {
        SimDisk disk = node.disk;
        schedule(
                random.between(20 * World.MILLI, 300 * World.MILLI),
                () -> {
                    if (node.disk != disk) return;
                    handle(
                            rows.hasDetectableCorruption() || disk.hasDetectableCorruption()
                                    ? new Event.CorruptionDetected(
                                            DataIntegrity.CORRUPT, "a row is not what was written")
                                    : new Event.Verified(lsn));
                });
    }

    void respond(long request, RequestResult result) {
        PendingRequest pending = pendingRequests.remove(request);
        if (pending == null) return;
        if (result instanceof RequestResult.Readable && rows.isDetectablyCorrupt(pending.key)) {
            // A row is verified against its checksum before it is returned.
            pending.reply.accept(
                    new SimNode.NodeResponse(
                            new RequestResult.Rejected(
                                    new LynseError.Unavailable(
                                            "row " + pending.key + " is corrupt",
                                            Duration.ofSeconds(1))),
                            null,
                            0));
            schedule(
                    0,
                    () ->
                            handle(
                                    new Event.CorruptionDetected(
                                            DataIntegrity.CORRUPT,
                                            "row " + pending.key + " is not what was written")));
            return;
        }
        if (result instanceof RequestResult.Readable && rows.isCorrupt(pending.key)) {
            world.counts.corruptReads++;
        }
        PersistentState persistentState = node.disk.state;
        Epoch assignmentEpoch =
                persistentState.assignment() == null
                        ? Epoch.NONE
                        : persistentState.assignment().view().primaryEpoch();
        Long value = result instanceof RequestResult.Readable ? rows.value(pending.key) : null;
        pending.reply.accept(
                new SimNode.NodeResponse(
                        result,
                        value,
                        persistentState.seenEpoch().value(),
                        assignmentEpoch.value(),
                        simulation.bug.usesReadLeases()
                                && core.leading() == null
                                && !node.group.mayUseDeposedGrant(node, pending.arrivedAt),
                        node.clock.mayHideSuspend()));
    }

    private void fetch(MemberImage from, Epoch epoch, long stream) {
        SimNode source = simulation.node(from);
        if (source == null || !canServeCheckpoint(source)) {
            schedule(
                    World.SECOND,
                    () -> {
                        if (new MemberCore.NeededCheckpoint(epoch, stream)
                                .equals(core.neededCheckpoint())) {
                            fetch(from, epoch, stream);
                        }
                    });
            return;
        }
        if (source.disk.hasDetectableCorruption() && simulation.bug.verifiesCheckpoints()) {
            source.deliver(
                    new Event.CorruptionDetected(
                            DataIntegrity.CORRUPT, "a file is not what was written"));
            return;
        }
        var checkpoint = new SimDisk(node.disk.node);
        checkpoint.installCheckpointFrom(source.disk);
        fetched = checkpoint;
        node.trace(6, () -> "has fetched the files of " + from + " up to " + checkpoint.last());
        handle(new Event.CheckpointFetched(epoch, stream, checkpoint.recoveredLog()));
    }

    private boolean canServeCheckpoint(SimNode source) {
        return source.isUp()
                && source.disk.rebuildMark() == null
                && !simulation.network.isCut(node.address, source.address)
                && !simulation.network.isCut(source.address, node.address);
    }

    void install() {
        SimDisk checkpoint = Objects.requireNonNull(fetched);
        node.group.corruptionChecks.onCheckpointInstall(node, checkpoint);
        checkpoint.state = node.disk.state;
        node.disk = checkpoint;
        rows = checkpoint.rowsAtCheckpoint();
        applied = checkpoint.checkpointLsn();
        applyTo = applied;
        node.trace(9, () -> "has installed files up to " + applied);
        node.group.checkInSyncMembers();
    }

    void applyUpTo(long lsn) {
        applyTo = Math.max(applyTo, lsn);
        applyNext();
    }

    private void applyNext() {
        if (applying || applied >= applyTo) return;
        applying = true;
        schedule(
                node.applyTime(),
                () -> {
                    applying = false;
                    if (applied >= applyTo || !node.disk.has(applied + 1)) return;
                    SimEntry entry = node.disk.entry(applied + 1);
                    node.group.oracle.onApply(node, applied + 1, entry);
                    applied++;
                    handle(
                            new Event.Applied(
                                    new Lsn(applied), entry.sentId(), rows.apply(applied, entry)));
                    if (entry.isChecksum() && !ended) computeChecksum();
                    applyNext();
                });
    }

    private void computeChecksum() {
        SimDisk disk = node.disk;
        var lsn = new Lsn(applied);
        SimRows.RowsChecksum checksum = rows.checksum();
        if (node.group.oracle.isOnCurrentBranch(node.disk, applied)) {
            node.group.corruptionChecks.onChecksum(node, lsn.value(), checksum);
        }
        schedule(
                random.between(World.MILLI, 20 * World.MILLI),
                () -> {
                    if (node.disk == disk) {
                        handle(
                                new Event.ChecksumComputed(
                                        lsn,
                                        simulation.bug.checksumsLate(node)
                                                ? rows.checksum()
                                                : checksum));
                    }
                });
    }

    // ---- time

    private void whenAwake(Runnable work) {
        if (paused) {
            deferred.add(work);
        } else if (!ended) work.run();
    }

    /**
     * Schedules work. It is dropped if the process ends, and deferred while the process is paused.
     */
    private void schedule(long delay, Runnable work) {
        world.schedule(
                delay,
                () -> {
                    if (!ended) whenAwake(work);
                });
    }
}
