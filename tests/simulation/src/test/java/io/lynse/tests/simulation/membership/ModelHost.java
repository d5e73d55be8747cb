package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.formation.FormationAccess;
import io.lynse.coordinator.formation.FormationAccess.Step;
import io.lynse.coordinator.formation.LocalHost;
import io.lynse.coordinator.formation.SecondClusterPolicy.Verdict;
import io.lynse.coordinator.metadata.FormationDecision;
import io.lynse.coordinator.metadata.MetadataAccess;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.membership.MembershipSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One machine and its process. It takes the place of {@code HostBootstrap}, {@code OwnerDiscovery}
 * and {@code SecondClusterMonitor}, and leaves their decisions to the production policies.
 */
final class ModelHost {

    private static final int PORT = 9400;
    private static final Set<HostRole> ROLES =
            Set.of(HostRole.META, HostRole.INGEST, HostRole.QUERY);
    private static final long OBSERVATION_TIME = 3 * World.SECOND;
    private static final long POLL_EXPIRY = 10 * World.SECOND;

    /** After this time, a process that has not joined exits, and its supervisor restarts it. */
    private static final long START_TIMEOUT = 30 * World.SECOND;

    private enum State {
        STOPPED,
        STARTING,
        RUNNING
    }

    private record Poll(String clusterId, List<String> voters, long at) {}

    final String name;
    final String address;
    final ModelDisk disk;
    Directory directory;
    List<String> seeds;

    /** The verdict that the host reports while another cluster lists its address. */
    @Nullable Verdict conflict;

    /** Whether the host has reported that none of its seeds stores the metadata. */
    boolean findsNoVoter;

    private final MembershipSimulation simulation;
    private final World world;
    private State state = State.STOPPED;
    private int directories;
    private long startedAt;
    private @Nullable String dialBack;
    private Step.@Nullable Start resolved;
    private @Nullable Poll lastPoll;
    private @Nullable Poll lastForeignPoll;

    ModelHost(MembershipSimulation simulation, String name, List<String> seeds, long diskBytes) {
        this.simulation = simulation;
        world = simulation.world;
        this.name = name;
        this.seeds = seeds;
        address = addressOf(name);
        directory = new Directory(new NodeId(name + "#0"));
        disk = new ModelDisk(this, diskBytes);
    }

    static String addressOf(String name) {
        return name + ":" + PORT;
    }

    boolean isSeed() {
        return seeds.contains(address);
    }

    /** Returns whether the process listens. It does so before it has joined a cluster. */
    boolean responds() {
        return state != State.STOPPED;
    }

    boolean runsIn(ModelCluster cluster) {
        return state == State.RUNNING && cluster.equals(directory.cluster);
    }

    void start() {
        if (state != State.STOPPED) return;
        state = State.STARTING;
        startedAt = world.now();
    }

    void stop() {
        state = State.STOPPED;
        dialBack = null;
        resolved = null;
        lastPoll = null;
        lastForeignPoll = null;
        conflict = null;
        disk.endAllTransfers();
    }

    /** Stops the process, and gives it a new data directory. */
    void wipe() {
        stop();
        directory = new Directory(new NodeId(name + "#" + ++directories));
        world.trace(80, () -> name + " has an empty data directory");
    }

    /**
     * Records a poll.
     *
     * @param voters the URIs of the cluster's voters if its Raft leader polls, or else empty
     */
    void onPoll(ModelCluster cluster, List<String> voters) {
        lastPoll = new Poll(cluster.id, List.of(), world.now());
        if (!voters.isEmpty() && !cluster.equals(directory.cluster))
            lastForeignPoll = new Poll(cluster.id, voters, world.now());
    }

    OwnerState ownerState() {
        ModelCluster log = directory.raftLog;
        var self = new OwnerState.Owner(directory.nodeId, address);
        long epoch = log == null ? 0 : log.image().metaEpoch();
        return new OwnerState(
                directory.nodeId,
                log == null ? null : log.voters.group,
                log == null ? null : log.id,
                log == null ? RaftRole.NONE : RaftRole.FOLLOWER,
                log == null ? List.of() : log.voters.list(),
                null,
                epoch,
                epoch,
                0,
                log != null && !log.voters.list().contains(self),
                clusterId(),
                "");
    }

    void step() {
        if (state == State.STARTING && world.now() - startedAt > START_TIMEOUT) {
            findsNoVoter = resolved != null;
            restart();
        }
        if (state == State.STARTING && resolved == null) bootstrap();
        if (state == State.STARTING && resolved != null) discover(resolved);
        if (state == State.RUNNING && directory.cluster != null) checkConflict(directory.cluster);
    }

    private void restart() {
        stop();
        start();
    }

    private void bootstrap() {
        var reports = new HashMap<String, HostStatus>();
        var failures = new HashMap<String, String>();
        for (String seed : seeds) {
            ModelHost other = simulation.respondingAt(seed);
            if (other == null) failures.put(seed, "connection refused");
            else reports.put(seed, other.status(dialBack == null ? null : directory.nodeId));
        }
        var local =
                new LocalHost(
                        name,
                        directory.nodeId,
                        clusterId(),
                        PORT,
                        false,
                        address,
                        seeds,
                        ROLES,
                        "",
                        simulation.groups,
                        simulation.replicationFactor,
                        Path.of("cluster-state.json"));
        ClusterImage cached = simulation.bug.bootstrapsFromCache() ? directory.cached : null;
        boolean observed = world.now() - startedAt >= OBSERVATION_TIME;
        switch (FormationAccess.bootstrap(local, cached, reports, failures, dialBack, observed)) {
            case Step.Start start -> {
                resolved = start;
                countRestart(reports);
            }
            case Step.VerifyAddress(String own) -> dialBack = own;
            case Step.Retry _ -> {}
            case Step.Refuse(String reason) -> exit(reason);
        }
    }

    private void countRestart(Map<String, HostStatus> reports) {
        String own = clusterId();
        if (own == null) return;
        if (seeds.stream().noneMatch(simulation::exists))
            simulation.count(Count.RESTART_WITHOUT_SEED);
        if (reports.values().stream()
                .anyMatch(seed -> !seed.clusterId().isEmpty() && !seed.clusterId().equals(own)))
            simulation.count(Count.RESTART_BESIDE_SECOND_CLUSTER);
    }

    private void discover(Step.Start start) {
        HostLayout layout = start.layout();
        var states = new LinkedHashMap<NodeAddress, @Nullable OwnerState>();
        for (NodeAddress node :
                Stream.concat(start.owners().stream(), layout.nodes().stream()).toList()) {
            ModelHost other = simulation.respondingAt(node.grpcAddress());
            states.put(node, other == null ? null : other.ownerState());
        }
        FormationDecision decision =
                MetadataAccess.formation(start.owners(), states, layout.clusterId());
        if (directory.cached != null) {
            state = State.RUNNING;
        } else if (decision instanceof FormationDecision.Follow follow) {
            register(simulation.cluster(follow.clusterId()), layout);
        } else if (decision instanceof FormationDecision.Form form) {
            register(simulation.form((HostLayout.NewCluster) layout, form), layout);
        } else if (decision instanceof FormationDecision.Fail(String reason)) {
            findsNoVoter = layout.clusterId() != null;
            exit(reason);
        }
    }

    private void register(ModelCluster cluster, HostLayout layout) {
        if (!cluster.propose(new Command.RegisterHost(layout.self()))) return;
        directory.cluster = cluster;
        directory.cached = cluster.image();
        state = State.RUNNING;
    }

    private void exit(String reason) {
        if (directory.cluster != null)
            throw new Violation("a node with data can restart", name + " exits: " + reason);
        world.trace(81, () -> name + " exits: " + reason);
        restart();
    }

    private void checkConflict(ModelCluster own) {
        conflict =
                lastForeignPoll != null
                                && FormationAccess.isListedByOtherCluster(own.image(), status(null))
                        ? simulation.bug.verdict(own.image(), own.groups.hasData())
                        : null;
        if (conflict != Verdict.LEAVE) return;
        world.trace(82, () -> name + " leaves " + own.id);
        simulation.count(Count.EMPTY_SECOND_CLUSTER_LEFT);
        restart();
        directory = new Directory(directory.nodeId);
    }

    private @Nullable String clusterId() {
        return directory.cluster == null ? null : directory.cluster.id;
    }

    private Poll recentPoll() {
        if (lastForeignPoll != null
                && isRecent(lastForeignPoll)
                && !lastForeignPoll.clusterId().equals(clusterId())) return lastForeignPoll;
        return lastPoll != null && isRecent(lastPoll) ? lastPoll : new Poll("", List.of(), 0);
    }

    private boolean isRecent(Poll poll) {
        return world.now() - poll.at() < POLL_EXPIRY;
    }

    private HostStatus status(@Nullable NodeId dialled) {
        Poll poll = recentPoll();
        return new HostStatus(
                name,
                directory.nodeId,
                seeds,
                ROLES,
                "",
                directory.cluster == null ? "" : directory.cluster.id,
                simulation.groups,
                simulation.replicationFactor,
                "simulated",
                true,
                false,
                List.of(),
                List.of(),
                dialled,
                "",
                0,
                null,
                0,
                0,
                List.of(),
                poll.clusterId(),
                poll.voters(),
                null,
                "",
                "");
    }
}
