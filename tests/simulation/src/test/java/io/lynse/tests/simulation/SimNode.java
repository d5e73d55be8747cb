package io.lynse.tests.simulation;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.replication.RequestResult;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * A simulated machine with a disk, a clock and an address. It runs one process at a time. Messages
 * that arrive while no process runs are lost.
 */
public final class SimNode {

    /**
     * The response to a request.
     *
     * @param value the value of the requested key at the time of the response, or null if there is
     *     no such row or the request was not a read
     * @param epoch the highest epoch that the node had seen when it responded
     * @param assignmentEpoch the epoch of the last assignment that the node had adopted
     * @param mustBeCurrent whether a replica served the read, and no deposed primary could excuse a
     *     stale result
     * @param wrongClock whether the node's clocks break the assumption of the leases
     */
    record NodeResponse(
            RequestResult result,
            @Nullable Long value,
            long epoch,
            long assignmentEpoch,
            boolean mustBeCurrent,
            boolean wrongClock) {
        NodeResponse(RequestResult result, @Nullable Long value, long epoch) {
            this(result, value, epoch, epoch, false, false);
        }
    }

    public final SimGroup group;
    public final String address;
    public final String uri;
    private final Simulation simulation;
    private final World world;
    private final ReplicationSettings settings;
    private final LocalReader localReader;
    final SimClock clock;
    final RandomSource random;

    public SimDisk disk;
    private @Nullable SimProcess process;
    private int identities;
    private int starts;
    private final Set<NodeId> identitiesHeld = new HashSet<>();
    private long fsyncTimeMax = 5 * World.MILLI;
    private long applyTimeMax = World.MILLI;

    /**
     * Creates a node with an empty disk and starts it.
     *
     * @param usedIdentities the number of identities that earlier nodes at this URI may have used
     */
    SimNode(
            Simulation simulation,
            SimGroup group,
            String uri,
            int usedIdentities,
            ReplicationSettings settings) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.group = group;
        this.address = SimNetwork.addressOf(uri);
        this.uri = uri;
        this.identities = usedIdentities;
        boolean leasesOff =
                simulation.bug.usesReadLeases()
                        && world.randomSource("settings " + address).chance(0.1);
        this.settings = leasesOff ? withoutLeases(settings) : settings;
        random = world.randomSource("node " + address);
        clock = new SimClock(world, address);
        disk = new SimDisk(nextId());
        simulation.network.register(address, () -> process != null);
        localReader = new LocalReader(simulation, this);
        start();
        if (simulation.bug.usesReadLeases()) localReader.scheduleRead();
    }

    private static ReplicationSettings withoutLeases(ReplicationSettings settings) {
        return new ReplicationSettings(
                settings.replicationTimeout(),
                settings.heartbeat(),
                settings.idleDelay(),
                settings.retry(),
                settings.transferTimeout(),
                settings.handOverTimeout(),
                settings.checksumInterval(),
                settings.pendingWritesMax(),
                settings.deduplicationWindow(),
                settings.applyLagMax(),
                false);
    }

    public long nanos() {
        return clock.nanos();
    }

    boolean isUp() {
        return process != null;
    }

    public MemberImage identity() {
        return new MemberImage(uri, disk.node);
    }

    public MemberCore.@Nullable InSyncMembers leading() {
        return process == null ? null : process.leading();
    }

    /**
     * Returns the applied LSN.
     *
     * @throws NullPointerException if no process is running
     */
    public long applied() {
        return running().applied();
    }

    /**
     * Returns the applied state.
     *
     * @throws NullPointerException if no process is running
     */
    SimRows rows() {
        return running().rows();
    }

    /** Returns whether the log has ever had an entry. */
    public boolean hasData() {
        return disk.last() > 0;
    }

    /** Returns a hash of the state that a host reads without waking the member. */
    long stateDigest() {
        if (process == null) return 0;
        MemberCore.InSyncMembers leading = leading();
        return Objects.hash(applied(), leading == null ? 0 : leading.epoch().value());
    }

    private SimProcess running() {
        return Objects.requireNonNull(process, address + " is not running");
    }

    // ---- lifecycle

    public void start() {
        starts++;
        identitiesHeld.add(disk.node);
        clock.boot();
        if (simulation.bug.forgetsResults()) disk.clearCachedResults();
        disk.state = simulation.bug.onStart(disk.state);
        trace(1, () -> "starts, log to " + disk.last() + ", applied " + disk.checkpointLsn());
        var started = new SimProcess(simulation, this, settings);
        process = started;
        SimDisk.RebuildMark rebuildMark = disk.rebuildMark();
        if (rebuildMark != null) {
            started.handle(new Event.CorruptionDetected(rebuildMark.state(), rebuildMark.reason()));
        }
        group.corruptionChecks.onStart(this, started.dataIntegrity());
    }

    public void crash() {
        if (process == null) return;
        process.end();
        process = null;
        disk.crash(random.between(disk.durable(), disk.last() + 1));
        trace(2, () -> "crashes, log to " + disk.last());
    }

    /** Returns a new, unique node id. */
    NodeId nextId() {
        return new NodeId(address + "#" + ++identities);
    }

    /** Replaces the disk with an empty one. The process must be down. */
    void wipe() {
        disk = new SimDisk(simulation.bug.wipeKeepsId() ? disk.node : nextId());
        trace(3, () -> "is wiped");
    }

    /**
     * Replaces the disk with a copy. The process must be down.
     *
     * @param older whether it is an older copy of this node's own disk
     */
    void replaceDisk(SimDisk copy, boolean older) {
        copy.crash(random.between(copy.durable(), copy.last() + 1));
        if (older) copy.markOlderCopyOf(disk);
        disk = copy;
        trace(
                7,
                () ->
                        "is on "
                                + (older
                                        ? "an older copy of its disk"
                                        : "a copy of the disk of " + copy.node)
                                + ", log to "
                                + disk.last());
    }

    /**
     * Adopts a copied directory, as an operator would: the node gets a new identity and keeps the
     * log and the persistent state.
     */
    void adoptCopy(NodeId next) {
        disk = disk.copyAs(next);
        trace(8, () -> "adopts the copy as " + next);
    }

    /** Returns how often a process was started on this machine. */
    int starts() {
        return starts;
    }

    /** Returns whether a disk with this identity is here, or has ever run here. */
    boolean hasHeld(NodeId identity) {
        return disk.node.equals(identity) || identitiesHeld.contains(identity);
    }

    /** Returns whether the disk's identity was created on this node, not copied from another. */
    boolean hasOwnDisk() {
        return disk.node.value().startsWith(address + "#");
    }

    /** Returns whether the node has lost committed entries, and so must not become the primary. */
    boolean lacksCommitted() {
        return disk.lacksPreviouslyDurableEntries()
                || (disk.isRolledBack() && !group.oracle.hasCommitted(disk));
    }

    /** Returns whether the node's data is free of corruption, including undetected corruption. */
    boolean isIntact() {
        return disk.isIntact() && (process == null || process.rows().isIntact());
    }

    boolean isPaused() {
        return process != null && process.isPaused();
    }

    public void pause() {
        running().pause();
        trace(4, () -> "is paused");
    }

    public void resume() {
        trace(5, () -> "goes on");
        // A client's read can overtake the messages that have arrived in the meantime.
        running().resume(localReader::read);
    }

    void failDisk() {
        if (process != null) process.failDisk();
    }

    public void slowDisk(boolean slow) {
        fsyncTimeMax = slow ? 1_500 * World.MILLI : 5 * World.MILLI;
        applyTimeMax = slow ? 100 * World.MILLI : World.MILLI;
    }

    /** Returns a random duration for the next fsync. */
    long fsyncTime() {
        return random.between(100_000, fsyncTimeMax);
    }

    /** Returns a random duration for applying the next entry. */
    long applyTime() {
        return random.between(10_000, applyTimeMax);
    }

    // ---- requests; a node that is down never responds

    void probe(GroupView view, Consumer<MemberReport> reply) {
        if (process != null) process.probe(view, reply);
    }

    public void report(Consumer<MemberReport> reply) {
        if (process != null) process.report(reply);
    }

    /**
     * Submits a request.
     *
     * @param request creates the event from the request number; its deadlines are on this node's
     *     clock
     */
    void submit(LongFunction<Event> request, int key, Consumer<NodeResponse> reply) {
        if (process != null) process.submit(request, key, reply);
    }

    void receive(MemberImage from, ReplicationMessage message) {
        if (process != null) process.receive(from, message);
    }

    void handOver() {
        deliver(new Event.HandOver(true));
    }

    void deliver(Event event) {
        if (process != null) process.deliver(event);
    }

    // ---- for planted bugs, bypassing the state machine

    public void applyUpTo(long lsn) {
        running().applyUpTo(lsn);
    }

    public void respond(long request, RequestResult result) {
        running().respond(request, result);
    }

    /** Truncates the log after {@code keep} and restarts the process. */
    public void truncateAndRestart(long keep) {
        disk.truncateFrom(Math.max(keep, disk.checkpointLsn()) + 1);
        group.checkInSyncMembers();
        crash();
        start();
    }

    /** Installs the fetched checkpoint unconditionally and restarts the process. */
    public void installFetched() {
        running().install();
        crash();
        start();
    }

    void trace(long code, Supplier<String> text) {
        world.trace(code * 31 + address.hashCode(), () -> address + " " + text.get());
    }
}
