package io.lynse.tests.simulation;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;
import io.lynse.tests.oracle.Violation;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One run of a simulated cluster, with shard groups of up to three members, coordinators, metadata
 * and clients. A period of random faults is followed by a fault-free period and the final checks.
 */
public final class Simulation {

    /**
     * The result of a run.
     *
     * @param hash the hash of the trace
     */
    record Outcome(long hash, World.Counts counts, int acknowledged) {}

    private static final long FAULT_PERIOD = 30 * World.SECOND;
    private static final long RECOVERY_PERIOD = 20 * World.SECOND;
    private static final long SINGLE_WRITE_TIMEOUT = 3 * World.SECOND;
    public static final long CRASH_FAILOVER_MAX = 1_200 * World.MILLI;
    public static final long HANG_FAILOVER_MAX = 3 * World.SECOND;

    /** The number of keys in a cluster that grows. It exceeds the number of its groups. */
    static final int GROWING_KEYS = 12;

    public final World world;
    public final SimNetwork network;
    public final SimMetadata metadata;
    final CorruptionFaults corruption;
    public final PlantedBug bug;
    final double trimProbability;
    final Durability durability;
    final long leasesFromMetaEpoch;

    /** Whether the clients pause regularly, and the groups use the idle heartbeat interval. */
    final boolean hasIdlePeriods;

    public final List<SimGroup> groups = new ArrayList<>();
    private final Map<String, SimNode> nodes = new LinkedHashMap<>();
    private final Map<String, SimGroup> abandonedGroups = new HashMap<>(); // by a member's URI
    private final List<SimCoordinator> coordinators = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final FaultScheduler faults;
    private final RandomSource crashRandom;
    private final RandomSource finalCheckRandom;
    private int addedNodes;
    private long singleWrites;
    private boolean clientsStopped;
    private double crashBetweenEffectsProbability;

    /**
     * The configuration of a simulated cluster.
     *
     * @param otherSize the size of the second group, or 0 if there is none
     */
    private record Shape(
            Durability durability,
            int size,
            int otherSize,
            double trimProbability,
            int applyLagMax) {

        static Shape random(RandomSource random) {
            boolean mirrors = !random.chance(0.08);
            int minActive = mirrors && random.chance(0.15) ? 2 : 1;
            int size = 2 + random.below(2);
            int other = random.chance(0.3) ? 1 : 5 - size;
            double trimProbability = random.chance(0.5) ? 0.5 : 0;
            int applyLagMax = random.chance(0.3) ? 3 : 1_000;
            boolean twoGroups = random.chance(0.4);
            var durability =
                    new Durability(mirrors, twoGroups ? Math.min(minActive, other) : minActive);
            return new Shape(durability, size, twoGroups ? other : 0, trimProbability, applyLagMax);
        }
    }

    /** Creates a cluster with clients and without faults, for a test that injects its own. */
    static Simulation scripted(int size, int otherSize) {
        var shape = new Shape(Durability.DEFAULT, size, otherSize, 0, 1_000);
        return new Simulation(
                1, PlantedBug.NONE, Boolean.getBoolean("lynse.trace"), false, _ -> shape);
    }

    private Simulation(
            long seed,
            PlantedBug bug,
            boolean printTrace,
            boolean hasIdlePeriods,
            Function<RandomSource, Shape> shapes) {
        world = new World(seed, printTrace);
        this.hasIdlePeriods = hasIdlePeriods;
        this.bug = bug;
        leasesFromMetaEpoch = firstVersionWithLeases(world, bug);
        network = new SimNetwork(world);
        crashRandom = world.randomSource("crashes amid effects");
        finalCheckRandom = world.randomSource("end");
        RandomSource random = world.randomSource("simulation");
        Shape shape = shapes.apply(random);
        trimProbability = shape.trimProbability();
        durability = shape.durability();
        groups.add(new SimGroup(this, new ShardGroupId("sg0"), 'n', shape.size()));
        if (shape.otherSize() > 0) {
            groups.add(new SimGroup(this, new ShardGroupId("sg1"), 'm', shape.otherSize()));
        }
        metadata =
                new SimMetadata(
                        world,
                        bug,
                        ClusterImage.initial(
                                "simulated",
                                8,
                                durability,
                                groups.stream().map(SimGroup::initial).toList()),
                        this::checkInSyncMembers,
                        this::onForcedPromotion);
        for (SimGroup group : groups) {
            group.start(settings(shape.applyLagMax()));
            for (SimNode node : group.nodes) nodes.put(node.uri, node);
        }
        int coordinatorCount = 2 + random.below(2);
        for (int i = 0; i < coordinatorCount; i++) {
            coordinators.add(new SimCoordinator(this, "c" + (i + 1)));
        }
        int keys = 3 + random.below(10);
        for (int i = 0; i < 5; i++) clients.add(new SimClient(this, i + 1, keys));
        faults = new FaultScheduler(this, List.copyOf(nodes.values()), coordinators);
        corruption = new CorruptionFaults(this, List.copyOf(nodes.values()));
    }

    /**
     * Creates a cluster that has clients, but neither nodes nor coordinators. The caller adds them
     * and injects the faults.
     */
    public Simulation(
            World world,
            PlantedBug bug,
            ClusterImage initial,
            int clientCount,
            boolean hasIdlePeriods) {
        this.world = world;
        this.hasIdlePeriods = hasIdlePeriods;
        this.bug = bug;
        leasesFromMetaEpoch = firstVersionWithLeases(world, bug);
        network = new SimNetwork(world);
        crashRandom = world.randomSource("crashes amid effects");
        finalCheckRandom = world.randomSource("end");
        trimProbability = 0.5;
        durability = initial.durability();
        initial.groups().keySet().forEach(id -> groups.add(new SimGroup(this, id)));
        metadata =
                new SimMetadata(
                        world, bug, initial, this::checkInSyncMembers, this::onForcedPromotion);
        boolean grows = initial.growth() != null;
        for (int i = 0; i < clientCount; i++) {
            clients.add(new SimClient(this, i + 1, grows ? GROWING_KEYS : 2 * groups.size()));
        }
        if (grows && clientCount > 0) sendRequestsPeriodically(world.randomSource("queries"));
        faults = new FaultScheduler(this, List.of(), List.of());
        corruption = new CorruptionFaults(this, List.of());
    }

    /** Adds the checks of a group that the metadata has just added. */
    public void addGroup(ShardGroupId id) {
        groups.add(newGroup(id));
    }

    /**
     * Starts a new history for a group that was formed again. Its previous members keep the old
     * history, which can have checksum entries.
     */
    public void formAgain(ShardGroupImage previous) {
        SimGroup old = group(previous.id());
        previous.members().forEach(member -> abandonedGroups.put(member.uri(), old));
        groups.set(groups.indexOf(old), newGroup(previous.id()));
    }

    private SimGroup newGroup(ShardGroupId id) {
        var group = new SimGroup(this, id);
        group.lowerMinimum(metadata.image().durability().minActiveMembers());
        return group;
    }

    /** Returns the groups that a coordinator's image has confirmed. */
    List<SimGroup> confirmedGroups(SimCoordinator coordinator) {
        Growth growth = coordinator.image().growth();
        return growth == null ? groups : List.copyOf(groups.subList(0, growth.confirmed()));
    }

    /**
     * Writes to one group, with a key that no sequential client uses.
     *
     * @param onCommitted runs only if the write is acknowledged
     */
    public void write(SimCoordinator coordinator, SimGroup group, Runnable onCommitted) {
        long number = ++singleWrites;
        var id = new RequestKey(-1, number);
        coordinator.write(
                group.id,
                id,
                new SimEntry.Change(SimEntry.Kind.PUT, -1, -number),
                1,
                SINGLE_WRITE_TIMEOUT,
                result -> {
                    if (!(result instanceof RequestResult.Written written)) return;
                    group.oracle.acknowledged(id, -number, written.lsn().value(), true);
                    group.checkInSyncMembers();
                    onCommitted.run();
                });
    }

    /**
     * Queries all groups and writes to the newest one, until the clients stop. A fault soon blocks
     * the sequential clients, so these requests do not wait for each other.
     */
    private void sendRequestsPeriodically(RandomSource random) {
        world.schedule(
                random.between(0, 300 * World.MILLI),
                () -> {
                    if (clientsStopped) return;
                    sendRequestsPeriodically(random);
                    SimCoordinator coordinator = anyCoordinator(random);
                    if (coordinator == null || isIdlePeriod()) return;
                    new SimQuery(this, coordinator, random).start();
                    if (random.chance(0.5))
                        write(coordinator, confirmedGroups(coordinator).getLast(), () -> {});
                });
    }

    /** Starts a node with an empty disk and a new identity. */
    public SimNode addNode(ShardGroupId id, String uri) {
        SimGroup group = abandonedGroups.getOrDefault(uri, group(id));
        var node = new SimNode(this, group, uri, addedNodes++, settings(1_000));
        group.nodes.add(node);
        nodes.put(uri, node);
        return node;
    }

    /** Stops a node and destroys its disk. */
    public void removeNode(SimNode node) {
        node.crash();
        node.group.nodes.remove(node);
        nodes.remove(node.uri);
    }

    /** Starts a coordinator. */
    public SimCoordinator addCoordinator(String address) {
        var coordinator = new SimCoordinator(this, address);
        coordinators.add(coordinator);
        return coordinator;
    }

    public int acknowledgedWrites() {
        return groups.stream().mapToInt(group -> group.oracle.acknowledgedCount()).sum();
    }

    private ReplicationSettings settings(int applyLagMax) {
        return new ReplicationSettings(
                Duration.ofMillis(600),
                Duration.ofMillis(250),
                hasIdlePeriods ? Duration.ofMillis(300) : Duration.ofDays(1),
                Duration.ofMillis(400),
                Duration.ofSeconds(3),
                Duration.ofSeconds(3),
                Duration.ofSeconds(2),
                200,
                100_000,
                applyLagMax,
                true);
    }

    /** Returns the first version of the metadata that permits leases. Some runs start before it. */
    private static long firstVersionWithLeases(World world, PlantedBug bug) {
        if (!bug.usesReadLeases()) return Long.MAX_VALUE;
        RandomSource random = world.randomSource("finalization");
        return random.chance(0.2) ? random.below(30) : 0;
    }

    static Outcome run(long seed) {
        return run(seed, PlantedBug.NONE, false);
    }

    /**
     * Runs one seed.
     *
     * @throws Violation if an invariant is violated
     */
    public static Outcome run(long seed, PlantedBug bug, boolean printTrace) {
        return run(new Simulation(seed, bug, printTrace, false, Shape::random));
    }

    /** Runs one seed in which faults also hit idle groups. */
    static Outcome runWithIdlePeriods(long seed, boolean printTrace) {
        return run(new Simulation(seed, PlantedBug.NONE, printTrace, true, Shape::random));
    }

    private static Outcome run(Simulation simulation) {
        simulation.run();
        return new Outcome(
                simulation.world.hash(), simulation.world.counts, simulation.acknowledgedWrites());
    }

    private void run() {
        faults.start();
        corruption.start();
        checkLeaderPeriodically();
        world.runUntil(FAULT_PERIOD);
        faults.stop();
        corruption.stop();
        heal().forEach(this::checkFailover);
    }

    /**
     * Runs without faults, stops the clients and checks the final state. Returns the groups that
     * need no operator.
     */
    List<SimGroup> heal() {
        runFor(RECOVERY_PERIOD);
        stopClients();
        runFor(10 * World.SECOND);
        return groups.stream().filter(this::checkRecovered).toList();
    }

    public void runFor(long nanos) {
        world.runUntil(world.now() + nanos);
    }

    /** Returns whether the clients are pausing, which they do for 5 of every 8 seconds. */
    boolean isIdlePeriod() {
        return hasIdlePeriods && world.now() / World.SECOND % 8 >= 3;
    }

    public void stopClients() {
        clientsStopped = true;
    }

    boolean areClientsStopped() {
        return clientsStopped;
    }

    private boolean checkRecovered(SimGroup group) {
        // Wait for this group alone, because a checksum entry can be in flight at any time and
        // another group may never become idle.
        for (int i = 0; i < 20 && !group.allApplied(); i++) {
            world.runUntil(world.now() + 50 * World.MILLI);
        }
        return group.checkRecovered();
    }

    /**
     * Checks that the primary of a healthy cluster is replaced quickly after it crashes or hangs.
     */
    private void checkFailover(SimGroup group) {
        ShardGroupImage before = group.image();
        network.healAll();
        world.runUntil(world.now() + 3 * World.SECOND);
        if (!group.image().epoch().equals(before.epoch())) {
            throw new Violation(
                    "a healthy primary is not replaced", before + " became " + group.image());
        }
        SimNode primary = group.primary();
        if (group.nodes.size() == 1) {
            checkSoleMemberRestart(group, primary);
            return;
        }
        if (before.activeMembers().size() < 2) return;
        boolean dies = finalCheckRandom.chance(0.7);
        world.trace(
                50,
                () ->
                        "calm is over: "
                                + primary.address
                                + (dies ? " dies" : " hangs")
                                + ", leader "
                                + (leader() == null ? "none" : leader().address));
        if (dies) {
            primary.crash();
        } else {
            primary.pause();
        }
        world.runUntil(world.now() + (dies ? CRASH_FAILOVER_MAX : HANG_FAILOVER_MAX));
        if (group.image().epoch().equals(before.epoch())) {
            throw new Violation(
                    dies
                            ? "a dead primary is replaced immediately"
                            : "an unresponsive primary is replaced",
                    before.toString());
        }
    }

    /**
     * Checks that the only member of a group is promoted quickly after a restart, in the next epoch
     * and with all its data.
     */
    private void checkSoleMemberRestart(SimGroup group, SimNode only) {
        ShardGroupImage before = group.image();
        only.crash();
        only.start();
        world.runUntil(world.now() + HANG_FAILOVER_MAX);
        if (!group.image().epoch().equals(before.epoch().next()) || only.leading() == null) {
            throw new Violation(
                    "a restarted sole member is promoted again",
                    before + " became " + group.image());
        }
        for (int i = 0; i < 20 && !group.allApplied(); i++) {
            world.runUntil(world.now() + 50 * World.MILLI);
        }
        if (!group.allApplied()) {
            throw new Violation("replicas are equal", only.address + " applied " + only.applied());
        }
    }

    /**
     * Returns the coordinator that holds the lease by its own clock, or null. There is at most one
     * (rule 14 in docs/internals/replication.md), apart from a coordinator whose clock was
     * suspended.
     */
    public @Nullable SimCoordinator leader() {
        List<SimCoordinator> leading =
                coordinators.stream()
                        .filter(coordinator -> coordinator.leaderEpoch().isPresent())
                        .toList();
        List<SimCoordinator> withReliableClock =
                leading.stream().filter(coordinator -> !coordinator.clockWasSuspended()).toList();
        if (withReliableClock.size() > 1) {
            throw new Violation(
                    "at most one coordinator is the leader",
                    withReliableClock.stream()
                            .map(coordinator -> coordinator.address)
                            .toList()
                            .toString());
        }
        return withReliableClock.isEmpty() ? null : withReliableClock.getFirst();
    }

    private void checkLeaderPeriodically() {
        leader();
        world.schedule(20 * World.MILLI, this::checkLeaderPeriodically);
    }

    private void onForcedPromotion(MetadataRecord.PrimaryPromoted promoted) {
        world.counts.forcedPromotions++;
        group(promoted.group()).oracle.onForcedPromotion(promoted.epoch());
    }

    private void checkInSyncMembers() {
        groups.forEach(SimGroup::checkInSyncMembers);
    }

    public SimGroup group(ShardGroupId id) {
        return groups.stream().filter(group -> group.id.equals(id)).findFirst().orElseThrow();
    }

    /** Returns the node at the member's address, even if it has a different identity. */
    public @Nullable SimNode node(MemberImage member) {
        return nodes.get(member.uri());
    }

    /** Returns a hash of the state of a host's members. */
    long membersDigest(HostImage host) {
        long digest = 0;
        for (SimNode node : nodes.values()) {
            if (host.hosts(node.uri)) digest = 31 * digest + node.stateDigest();
        }
        return digest;
    }

    void sendToNode(String from, String uri, Consumer<SimNode> deliver) {
        SimNode node = nodes.get(uri);
        if (node != null) network.send(from, node.address, () -> deliver.accept(node));
    }

    List<String> coordinatorNames() {
        return coordinators.stream().map(coordinator -> coordinator.address).toList();
    }

    void sendToCoordinator(String from, String to, Consumer<SimCoordinator> deliver) {
        for (SimCoordinator coordinator : coordinators) {
            if (coordinator.address.equals(to)) {
                network.send(from, to, () -> coordinator.whenUp(() -> deliver.accept(coordinator)));
            }
        }
    }

    void sendToMetadata(String from, Command command, Consumer<SimMetadata.Reply> reply) {
        if (network.isCut(from, "metadata") || network.isCut("metadata", from)) {
            world.schedule(700 * World.MILLI, () -> reply.accept(new SimMetadata.Reply.Unknown()));
            return;
        }
        metadata.propose(
                command,
                response -> {
                    // Otherwise, the leader that opens a group could never miss the opening.
                    boolean lost =
                            metadata.image().growth() != null && network.isCut("metadata", from);
                    reply.accept(lost ? new SimMetadata.Reply.Unknown() : response);
                });
    }

    /** Reads the metadata linearizably. */
    void readMetadata(String from, Consumer<SimMetadata.Reply> reply) {
        if (network.isCut(from, "metadata") || network.isCut("metadata", from)) {
            world.schedule(700 * World.MILLI, () -> reply.accept(new SimMetadata.Reply.Unknown()));
        } else {
            metadata.read(reply);
        }
    }

    /**
     * Checks that a coordinator may fall back to an unconfirmed read: it must have lost contact
     * with the metadata for long enough.
     */
    void checkUnconfirmedReadAllowed(SimCoordinator coordinator) {
        long sinceContact = world.now() - coordinator.lastMetadataContact();
        // The coordinator's clock may run 5% fast.
        if (sinceContact < SimRead.FAILURE_DETECTION_TIME.toNanos() * 9 / 10) {
            throw new Violation(
                    "no unconfirmed read while a failover is possible",
                    coordinator.address
                            + " last reached the metadata "
                            + sinceContact / World.MILLI
                            + " ms ago");
        }
    }

    /**
     * Sends a node's metadata request and converts the reply to an event.
     *
     * @param command the command to propose, or null for a read
     */
    void metadata(SimNode node, @Nullable Command command, Consumer<Event> reply) {
        Consumer<SimMetadata.Reply> event =
                response ->
                        reply.accept(
                                switch (response) {
                                    case SimMetadata.Reply.Decided(_, ClusterImage after) ->
                                            new Event.GroupRead(after.group(node.group.id));
                                    case SimMetadata.Reply.NoQuorum(),
                                            SimMetadata.Reply.Unknown() ->
                                            new Event.GroupUnknown();
                                });
        if (command != null) {
            sendToMetadata(node.address, command, event);
        } else {
            readMetadata(node.address, event);
        }
    }

    /**
     * Returns a random running coordinator, or null if there is none.
     *
     * @param random the calling client's random stream
     */
    @Nullable SimCoordinator anyCoordinator(RandomSource random) {
        List<SimCoordinator> running = coordinators.stream().filter(SimCoordinator::isUp).toList();
        return running.isEmpty() ? null : running.get(random.below(running.size()));
    }

    void setCrashBetweenEffectsProbability(double probability) {
        crashBetweenEffectsProbability = probability;
    }

    boolean crashesBetweenEffects() {
        return crashRandom.chance(crashBetweenEffectsProbability);
    }

    void restartLater(SimNode node) {
        world.counts.faults++;
        faults.restartLater(node);
    }
}
