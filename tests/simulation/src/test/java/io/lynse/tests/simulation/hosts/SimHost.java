package io.lynse.tests.simulation.hosts;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.host.KnownPlacement;
import io.lynse.shard.host.MemberChanges;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.SimCoordinator;
import io.lynse.tests.simulation.SimNetwork;
import io.lynse.tests.simulation.SimNode;
import io.lynse.tests.simulation.Simulation;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A simulated host: one process with a coordinator and the members that the metadata places on it.
 * The production rule {@link MemberChanges} decides which members it creates and deletes.
 */
final class SimHost {

    private static final long RECONCILE_INTERVAL = 100 * World.MILLI;
    private static final long REGISTER_INTERVAL = World.SECOND;
    private static final long CACHE_DELAY_MAX = 3 * World.SECOND;

    /** The simulated metadata can execute a command this long after it was sent. */
    private static final long COMMAND_DELAY_MAX = 3 * World.SECOND;

    private enum State {
        RUNNING,
        PAUSED,
        STOPPED,
        DEAD
    }

    final String name;
    final SimCoordinator coordinator;
    private final HostSimulation cluster;
    private final Simulation simulation;
    private final RandomSource random;
    private final Map<String, SimNode> members = new TreeMap<>();

    // Members that can never be opened again.
    private final Set<SimNode> broken = new HashSet<>();

    private State state = State.RUNNING;
    private SimPlacementLoop placement;
    private int wipes;
    private boolean registered;
    private long registerSentAt = -COMMAND_DELAY_MAX;
    // The image on disk. It can be older than the members on disk.
    private @Nullable ClusterImage cached;
    private @Nullable ClusterImage reconciled;
    private @Nullable KnownPlacement known;

    /** Starts a host with an empty data directory. */
    SimHost(HostSimulation cluster, String name) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
        this.name = name;
        random = simulation.world.randomSource("host " + name);
        coordinator = simulation.addCoordinator(SimNetwork.addressOf(describe(name, 0).uri()));
        placement = startLoops();
    }

    /** Returns the registration of a host whose disk was wiped the given number of times. */
    static HostImage describe(String name, int wipes) {
        return new HostImage(
                name,
                new NodeId(name + "#" + wipes),
                "grpc://" + name + ":9400",
                Set.of(HostRole.META, HostRole.INGEST, HostRole.QUERY),
                "",
                false);
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    boolean isDead() {
        return state == State.DEAD;
    }

    boolean hasId(NodeId id) {
        return id.value().equals(name + "#" + wipes);
    }

    SimPlacementLoop placement() {
        return placement;
    }

    /** Returns the members on the host's disk, except the broken ones. */
    List<SimNode> members() {
        return members.values().stream().filter(node -> !broken.contains(node)).toList();
    }

    /** Returns the URIs of all members on the host's disk. */
    Set<String> storedUris() {
        return members.values().stream()
                .map(node -> node.uri)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Stops one member permanently. Its directory stays until the host deletes the member. */
    void breakMember(SimNode node) {
        broken.add(node);
        simulation.removeNode(node);
    }

    /**
     * Returns whether each group on this host is forming, or has all committed writes on another
     * host.
     */
    boolean canLoseDisk() {
        ClusterImage image = simulation.metadata.image();
        return simulation.world.now() - registerSentAt > COMMAND_DELAY_MAX
                && members().stream()
                        .allMatch(node ->
                                image.isForming(node.group.id) || node.group.hasIntactPeer(node));
    }

    /** Restarts a stopped host. It applies its cached image before any newer one. */
    void start() {
        if (state != State.STOPPED) return;
        state = State.RUNNING;
        members().forEach(SimNode::start);
        coordinator.start();
        reconciled = null;
        if (cached != null) reconcile(cached);
        placement = startLoops();
    }

    void crash() {
        if (state == State.STOPPED || state == State.DEAD) return;
        state = State.STOPPED;
        members().forEach(SimNode::crash);
        coordinator.crash();
    }

    void pause() {
        if (state != State.RUNNING) return;
        state = State.PAUSED;
        members().forEach(SimNode::pause);
        coordinator.pause();
    }

    void resume() {
        if (state != State.PAUSED) return;
        state = State.RUNNING;
        members().forEach(SimNode::resume);
        coordinator.resume();
    }

    /** Stops the host and empties its data directory. */
    void wipe() {
        crash();
        members().forEach(simulation::removeNode);
        members.clear();
        broken.clear();
        known = null;
        cached = null;
        registered = false;
        wipes++;
        simulation.world.trace(60, () -> name + " loses its disk");
    }

    /** Stops the host permanently. */
    void die() {
        wipe();
        state = State.DEAD;
    }

    private SimPlacementLoop startLoops() {
        coordinator.scheduleEvery(RECONCILE_INTERVAL, this::followMetadata);
        return new SimPlacementLoop(cluster, coordinator);
    }

    private void followMetadata() {
        ClusterImage image = coordinator.image();
        if (!registered && !register(image)) return;
        if (reconciled != null && HostSimulation.samePlacement(reconciled, image)) return;
        reconcile(image);
        coordinator.schedule(
                random.between(0, CACHE_DELAY_MAX),
                () -> {
                    if (cached == null || cached.metaEpoch() < image.metaEpoch()) cached = image;
                });
    }

    /** Proposes the host's registration if the image lacks it. Returns whether it is complete. */
    private boolean register(ClusterImage image) {
        HostImage listed = HostSimulation.topology(image).hosts().get(name);
        registered = listed != null && hasId(listed.nodeId());
        if (!registered && simulation.world.now() - registerSentAt >= REGISTER_INTERVAL) {
            registerSentAt = simulation.world.now();
            coordinator.propose(new Command.RegisterHost(describe(name, wipes)), () -> {});
        }
        return registered;
    }

    private void reconcile(ClusterImage image) {
        reconciled = image;
        MemberChanges changes =
                MemberChanges.decide(image, HostSimulation.topology(image), name, members.keySet());
        for (String member : changes.create()) {
            var group = new ShardGroupId(member.substring(0, member.lastIndexOf('-')));
            members.put(
                    member, simulation.addNode(group, describe(name, wipes).uri() + "/" + member));
        }
        if (!observePlacement(image)) return;
        for (String member : changes.delete()) {
            SimNode node = Objects.requireNonNull(members.remove(member));
            simulation.world.trace(61, () -> name + " deletes " + member);
            cluster.checks.onDelete(node);
            broken.remove(node);
            simulation.removeNode(node);
        }
    }

    /**
     * Applies the rule of the production deletion guard, and returns whether the image may delete
     * members. The simulated metadata is never rolled back, so a contradiction is a violation.
     */
    private boolean observePlacement(ClusterImage image) {
        KnownPlacement next = KnownPlacement.of(image, HostSimulation.topology(image));
        if (known != null && known.contradicts(next)) {
            throw new Violation(
                    "no false rollback is detected", name + " sees " + next + " after " + known);
        }
        if (known != null && next.metaEpoch() < known.metaEpoch()) return false;
        if (known == null
                || known.nextSerial() != next.nextSerial()
                || !known.members().equals(next.members())) known = next;
        return true;
    }
}
