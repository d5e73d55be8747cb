package io.lynse.coordinator.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.PolledOwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.NodeNames;
import io.lynse.metadata.Topology;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Polls all nodes and reports the status of the metadata owners. On the leader, it also applies the
 * repair that {@link OwnerRepairPolicy} proposes or, in a cluster with a topology, the change that
 * {@link VoterPolicy} proposes. Operator changes go through this class too, so only one change runs
 * at a time.
 */
public final class OwnerSupervisor implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(OwnerSupervisor.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** Allows time for a new owner to receive the full image before it can vote. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<ClusterImage> image;
    private final List<NodeAddress> configured;
    private final List<NodeAddress> others;
    private final Function<NodeAddress, OwnerClient> clients;
    private final Supplier<Optional<LeaseEpoch>> heldLease;
    private final PeriodicTask task;
    private final ReentrantLock changeLock = new ReentrantLock();

    private volatile @Nullable CommittedOwners lastCommitted;
    private volatile OwnersStatus status = OwnersStatus.UNKNOWN;
    private volatile Map<String, String> machines = Map.of();

    // The last logged status.
    @GuardedBy("changeLock")
    private OwnersStatus loggedStatus = OwnersStatus.UNKNOWN;

    @GuardedBy("changeLock")
    private boolean wasDegraded;

    // The time of each unresponsive owner's first failed poll.
    @GuardedBy("changeLock")
    private final Map<OwnerState.Owner, Long> unresponsiveSinceNanos = new HashMap<>();

    /**
     * Creates the controller.
     *
     * @param image supplies the latest local image
     * @param configured the owners in the configuration, which are preferred when one must be added
     * @param others the configured nodes, including those that have not joined a group yet
     * @param heldLease supplies the current lease epoch, or empty if this coordinator is not the
     *     leader
     * @param interval the poll interval
     */
    public OwnerSupervisor(
            Supplier<ClusterImage> image,
            List<NodeAddress> configured,
            List<NodeAddress> others,
            Function<NodeAddress, OwnerClient> clients,
            Supplier<Optional<LeaseEpoch>> heldLease,
            Duration interval) {
        this.image = image;
        this.configured = List.copyOf(configured);
        this.others = List.copyOf(others);
        this.clients = clients;
        this.heldLease = heldLease;
        task = new PeriodicTask("metadata-owners", interval, this::repairUnlessChanging);
    }

    public void start() {
        task.start();
    }

    /**
     * Returns the machine that each node has last reported, by URI. An unknown machine is empty.
     */
    public Map<String, String> machines() {
        return machines;
    }

    public OwnersStatus status() {
        return status;
    }

    /**
     * Makes the given nodes the metadata owners.
     *
     * @return the status after the change
     * @throws LynseException InvalidArgument or Conflict if nothing was changed. Unavailable or
     *     OutcomeUnknown if the change may be partly applied, in which case a retry resumes it.
     *     Also Unavailable if another change runs until the deadline.
     */
    public OwnersStatus change(List<NodeAddress> owners, Deadline deadline) {
        requireLease();
        acquireLock(deadline);
        try {
            // The lease may have been lost while waiting for the lock.
            LeaseEpoch lease = requireLease();
            PollResult result = poll();
            CommittedOwners current = result.current();
            if (current == null) {
                throw new LynseException(
                        new LynseError.Unavailable("no metadata owner responds", CALL_TIMEOUT));
            }
            apply(
                    OwnerSelection.of(owners, current, candidates(image.get()), result.states()),
                    lease,
                    deadline);
            poll();
            return status;
        } finally {
            changeLock.unlock();
        }
    }

    private LeaseEpoch requireLease() {
        return heldLease
                .get()
                .orElseThrow(() ->
                        new LynseException(
                                new LynseError.Unavailable(
                                        "no active coordinator leader is available",
                                        CALL_TIMEOUT)));
    }

    /** Acquires the change lock, or fails at the deadline. */
    private void acquireLock(Deadline deadline) {
        try {
            if (changeLock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) return;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        throw new LynseException(
                new LynseError.Unavailable(
                        "another change of the metadata owners is in progress", CALL_TIMEOUT));
    }

    private void repairUnlessChanging() {
        try {
            if (changeLock.tryLock()) pollAndRepair();
        } catch (LynseException failed) {
            if (task.isClosed()) return;
            log.atWarn()
                    .addKeyValue("reason", failed.error().message())
                    .log("failed to repair the metadata owners; will retry");
        }
    }

    private void pollAndRepair() {
        try {
            if (isSettled()) return;
            // Read before polling, so that an observation is never acted on in a later lease epoch.
            Optional<LeaseEpoch> lease = heldLease.get();
            PollResult result = poll();
            if (lease.isPresent()) fenceSupersededOwners(result);
            OwnerChange change = result.finding().change();
            if (change == null || lease.isEmpty()) return;
            log.atWarn()
                    .addKeyValue("owners", change.expected())
                    .addKeyValue("next", change.wanted())
                    .log("repairing the metadata owners");
            apply(change, lease.get(), Deadline.after(CHANGE_TIMEOUT));
            poll();
        } finally {
            changeLock.unlock();
        }
    }

    /**
     * Makes each host leave a Raft group that a recovery has replaced, so that returning voters
     * cannot form a second quorum. The host's log decides, because a voter without a quorum may not
     * have applied it.
     */
    private void fenceSupersededOwners(PollResult result) {
        ClusterImage cluster = image.get();
        CommittedOwners current = result.current();
        if (cluster.topology() == null
                || current == null
                || !OwnerRepairPolicy.hasHealthyMajority(current, result.states())) return;
        for (NodeAddress node : nodes(cluster)) {
            OwnerState state = result.states().get(node.grpcAddress());
            UUID group = state == null ? null : state.group();
            if (state == null
                    || group == null
                    || group.equals(current.group())
                    || !cluster.clusterId().equals(state.memberOf())) continue;
            try {
                OwnerClient owner = clients.apply(node);
                // Release 0.2.0 would take the request to leave for a request to join.
                if (owner.formatLevel(Deadline.after(CALL_TIMEOUT))
                        < FormatLevel.CLUSTER_SETTINGS.number()) continue;
                ClusterImage logged = owner.readLogged(Deadline.after(CALL_TIMEOUT)).image();
                if (logged != null && current.supersedes(logged, result.states().values())) {
                    owner.leave(group, Deadline.after(CALL_TIMEOUT));
                }
            } catch (LynseException failed) {
                log.atWarn()
                        .addKeyValue("node", node)
                        .addKeyValue("reason", failed.error().message())
                        .log("failed to fence a superseded metadata owner; will retry");
            }
        }
    }

    private record PollResult(
            @Nullable CommittedOwners current,
            Map<String, OwnerState> states,
            OwnerRepairPolicy.Diagnosis finding) {}

    /**
     * Returns whether the states that the host polls deliver show nothing to repair or to fence. A
     * change is never based on these states.
     */
    @GuardedBy("changeLock")
    private boolean isSettled() {
        CommittedOwners committed = lastCommitted;
        if (committed == null) return false;
        ClusterImage cluster = image.get();
        Set<NodeAddress> nodes = nodes(cluster);
        var states = new LinkedHashMap<String, OwnerState>();
        for (NodeAddress node : nodes) {
            PolledOwnerState.Recent recent = clients.apply(node).polledState().orElse(null);
            if (recent == null) return false;
            UUID group = recent.state().group();
            if (group != null && !group.equals(committed.group())) return false;
            states.put(node.grpcAddress(), recent.state());
        }
        return diagnose(cluster, nodes, states).finding().change() == null && !status.isDegraded();
    }

    @GuardedBy("changeLock")
    private PollResult poll() {
        ClusterImage cluster = image.get();
        Set<NodeAddress> nodes = nodes(cluster);
        return diagnose(cluster, nodes, query(nodes));
    }

    @GuardedBy("changeLock")
    private PollResult diagnose(
            ClusterImage cluster, Set<NodeAddress> nodes, Map<String, OwnerState> states) {
        recordMachines(nodes, states);
        CommittedOwners current =
                CommittedOwners.newest(cluster.clusterId(), states.values()).orElse(lastCommitted);
        if (current == null) {
            status =
                    new OwnersStatus(
                            List.of(),
                            List.of(
                                    new Problem(
                                            ProblemCode.METADATA_NO_QUORUM,
                                            "no metadata owner responds")),
                            List.of());
            return new PollResult(
                    null, states, new OwnerRepairPolicy.Diagnosis(status.problems(), null));
        }
        lastCommitted = current;
        Topology topology = cluster.topology();
        OwnerRepairPolicy.Diagnosis finding =
                topology == null
                        ? OwnerRepairPolicy.decide(
                                current,
                                states,
                                nodes.stream().map(NodeAddress::grpcAddress).toList(),
                                MetadataAdvice.SHARD_NODES)
                        : VoterPolicy.decide(
                                current, states, topology, trackUnresponsive(current, states));
        status =
                OwnersStatus.of(
                        current,
                        finding.problems(),
                        states,
                        topology == null ? configured : null,
                        address ->
                                nodes.stream()
                                        .filter(node -> node.grpcAddress().equals(address))
                                        .findFirst()
                                        .orElse(null));
        logChanges(status, cluster);
        return new PollResult(current, states, finding);
    }

    private void recordMachines(Set<NodeAddress> nodes, Map<String, OwnerState> states) {
        var next = new HashMap<String, String>();
        for (NodeAddress node : nodes) {
            OwnerState state = states.get(node.grpcAddress());
            next.put(
                    node.uri(),
                    state == null ? machines.getOrDefault(node.uri(), "") : state.machine());
        }
        machines = Map.copyOf(next);
    }

    /** Records which owners failed this poll, and returns how long each has been unresponsive. */
    @GuardedBy("changeLock")
    private Map<OwnerState.Owner, Duration> trackUnresponsive(
            CommittedOwners current, Map<String, OwnerState> states) {
        long now = System.nanoTime();
        var durations = new HashMap<OwnerState.Owner, Duration>();
        for (OwnerState.Owner owner : current.owners()) {
            if (states.containsKey(owner.address())) continue;
            long since = unresponsiveSinceNanos.computeIfAbsent(owner, _ -> now);
            durations.put(owner, Duration.ofNanos(now - since));
        }
        unresponsiveSinceNanos.keySet().retainAll(durations.keySet());
        return durations;
    }

    @GuardedBy("changeLock")
    private void logChanges(OwnersStatus current, ClusterImage cluster) {
        // One missed call is not worth a warning, so a problem must last for two rounds.
        boolean isUnconfirmed = current.isDegraded() && !wasDegraded;
        wasDegraded = current.isDegraded();
        if (isUnconfirmed) return;
        OwnersStatus before = loggedStatus;
        loggedStatus = current;
        if (!current.problems().equals(before.problems())) {
            if (current.isDegraded()) {
                log.atWarn()
                        .addKeyValue(
                                "reasons",
                                current.problems().stream()
                                        .map(Problem::message)
                                        .map(message -> NodeNames.replaceIds(message, cluster))
                                        .toList())
                        .log("cluster metadata is degraded");
            } else {
                log.atInfo().log("all metadata owners are healthy again");
            }
        }
        if (!current.warnings().equals(before.warnings())) current.warnings().forEach(log::warn);
    }

    private Set<NodeAddress> candidates(ClusterImage cluster) {
        var known = new LinkedHashSet<>(configured);
        known.addAll(others);
        return OwnerCandidates.of(cluster, known);
    }

    /**
     * Returns the nodes to poll. A forgotten host is not a candidate, but votes until it is
     * replaced.
     */
    private Set<NodeAddress> nodes(ClusterImage cluster) {
        if (cluster.topology() == null) return candidates(cluster);
        Set<NodeAddress> candidates = OwnerCandidates.withAllHosts(cluster, List.of());
        CommittedOwners committed = lastCommitted;
        if (committed == null) return candidates;
        boolean secure = candidates.stream().anyMatch(NodeAddress::secure);
        var nodes = new LinkedHashSet<>(candidates);
        committed.owners().forEach(owner -> nodes.add(NodeAddress.ofHost(owner.address(), secure)));
        return nodes;
    }

    private Map<String, OwnerState> query(Set<NodeAddress> nodes) {
        Deadline deadline = Deadline.after(CALL_TIMEOUT);
        Map<NodeAddress, @Nullable OwnerState> responses =
                FanOut.callAll(nodes, node -> query(node, deadline));
        var states = new LinkedHashMap<String, OwnerState>();
        responses.forEach((node, state) -> {
            if (state != null) states.put(node.grpcAddress(), state);
        });
        return states;
    }

    private @Nullable OwnerState query(NodeAddress node, Deadline deadline) {
        try {
            return clients.apply(node).describe(deadline);
        } catch (LynseException unreachable) {
            return null;
        }
    }

    private void apply(OwnerChange change, LeaseEpoch lease, Deadline deadline) {
        Set<NodeAddress> nodes = nodes(image.get());
        for (OwnerState.Owner newOwner : change.joining()) {
            clientFor(newOwner, nodes)
                    .join(change.group(), List.of(), deadline.atMost(CALL_TIMEOUT));
        }
        LynseException failed = null;
        for (OwnerState.Owner owner : change.recipients()) {
            try {
                clientFor(owner, nodes).change(change.expected(), change.wanted(), lease, deadline);
                return;
            } catch (LynseException next) {
                // A later owner may see the change half applied. Report the first error, unless the
                // change may still complete.
                if (next.error() instanceof LynseError.OutcomeUnknown) throw next;
                if (!(next.error() instanceof LynseError.Unavailable)) {
                    throw failed != null ? failed : next;
                }
                if (failed == null) failed = next;
            }
        }
        throw failed != null
                ? failed
                : new LynseException(
                        new LynseError.Unavailable("no metadata owner is known", CALL_TIMEOUT));
    }

    private OwnerClient clientFor(OwnerState.Owner owner, Set<NodeAddress> nodes) {
        return nodes.stream()
                .filter(node -> node.grpcAddress().equals(owner.address()))
                .findFirst()
                .map(clients)
                .orElseThrow(() ->
                        new LynseException(
                                new LynseError.Unavailable(
                                        "the metadata owner at "
                                                + owner.address()
                                                + " is not a known node of this cluster",
                                        CALL_TIMEOUT)));
    }

    @Override
    public void close() {
        task.closeAndWait(CLOSE_TIMEOUT);
    }
}
