package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The health of the metadata owners, as last seen by this coordinator.
 *
 * @param owners the committed membership, or the previously known one if no owner responded
 * @param followed the owner that the image is being followed from, or null if there is none
 * @param rollback a description of a detected rollback and its remedy, or null if there is none
 */
public record QuorumHealth(
        List<Owner> owners, @Nullable NodeAddress followed, @Nullable String rollback) {

    private static final String NO_LEADER = "the node has no Raft leader";

    /**
     * The status of one owner.
     *
     * @param node the node id, or null if unknown
     * @param role leader, follower, candidate or listener; empty if the node did not respond or is
     *     no longer an owner
     * @param position the log position that its image reflects
     * @param error why the owner is unhealthy, or null if it is healthy
     * @param lost whether its metadata is gone, so that a restart would not help
     */
    public record Owner(
            NodeAddress address,
            @Nullable NodeId node,
            RaftRole role,
            long position,
            long metaEpoch,
            @Nullable String error,
            boolean lost,
            ReasonCode errorCode) {

        public Owner(
                NodeAddress address,
                @Nullable NodeId node,
                RaftRole role,
                long position,
                long metaEpoch,
                @Nullable String error,
                boolean lost) {
            this(address, node, role, position, metaEpoch, error, lost, ReasonCode.NONE);
        }

        public boolean isHealthy() {
            return error == null;
        }

        private String describe() {
            if (error == null) return address + " is " + role;
            // A call's error already names the node.
            return error.startsWith(address.uri()) ? error : address + ": " + error;
        }
    }

    public QuorumHealth {
        owners = List.copyOf(owners);
    }

    public QuorumHealth(List<Owner> owners, @Nullable NodeAddress followed) {
        this(owners, followed, null);
    }

    /** Compares the owners as sets, because Raft's order differs from that of cluster.json. */
    boolean hasSameOwners(QuorumHealth other) {
        return Set.copyOf(addresses()).equals(Set.copyOf(other.addresses()));
    }

    QuorumHealth withRollback(@Nullable String reason) {
        return new QuorumHealth(owners, followed, reason);
    }

    /**
     * Derives the health from a survey.
     *
     * @param known the previously known owners
     * @param nodes the candidates for resolving an owner's gRPC address
     * @param followed the owner being followed, or null
     */
    static QuorumHealth of(
            OwnerSurvey survey,
            List<NodeAddress> known,
            Collection<NodeAddress> nodes,
            String clusterId,
            @Nullable NodeAddress followed) {
        Optional<OwnerState> newest =
                CommittedOwners.ofNewestGroup(
                                clusterId,
                                survey.states().values().stream().filter(Objects::nonNull).toList())
                        .stream()
                        .filter(OwnerState::isOwner)
                        .max(
                                Comparator.comparingLong(OwnerState::term)
                                        .thenComparingLong(OwnerState::applied));
        var owners = new ArrayList<Owner>();
        if (newest.isEmpty()) {
            for (NodeAddress address : known) owners.add(owner(address, null, survey, clusterId));
        } else {
            for (OwnerState.Owner owner : newest.get().owners()) {
                owners.add(owner(address(owner, nodes), owner.node(), survey, clusterId));
            }
        }
        return new QuorumHealth(owners, followed);
    }

    private static NodeAddress address(OwnerState.Owner owner, Collection<NodeAddress> nodes) {
        return nodes.stream()
                .filter(node -> owner.address().equals(node.grpcAddress()))
                .findFirst()
                .or(() -> nodes.stream().findFirst().map(node -> node.peerAt(owner.address())))
                .orElseGet(() -> NodeAddress.ofGrpc(owner.address(), false));
    }

    private static Owner owner(
            NodeAddress address, @Nullable NodeId node, OwnerSurvey survey, String clusterId) {
        OwnerState state = survey.states().get(address);
        if (state == null) {
            LynseError failure = survey.failures().get(address);
            return new Owner(
                    address,
                    node,
                    RaftRole.NONE,
                    0,
                    0,
                    failure == null ? "not queried yet" : failure.message(),
                    false,
                    failure == null ? ReasonCode.NONE : failure.code());
        }
        NodeId owner = node == null ? state.node() : node;
        // The owner's data directory may have moved to another node's address.
        boolean lost =
                survey.states().values().stream()
                        .noneMatch(other ->
                                other != null
                                        && other.node().equals(owner)
                                        && other.group() != null);
        return new Owner(
                address,
                owner,
                state.role(),
                state.applied(),
                state.metaEpoch(),
                error(state, node, clusterId),
                lost);
    }

    private static @Nullable String error(
            OwnerState state, @Nullable NodeId node, String clusterId) {
        if (node != null && !state.node().equals(node)) {
            return "a different data directory is at this address, with node id " + state.node();
        }
        if (state.group() == null) return "the node stores no metadata";
        if (state.clusterId() == null) return "the node has not loaded the metadata yet";
        if (!state.clusterId().equals(clusterId)) {
            return "the node stores the metadata of cluster " + state.clusterId();
        }
        if (state.closed()) return "Raft has stopped on this node; restart it";
        return state.leader() == null ? NO_LEADER : null;
    }

    public List<NodeAddress> addresses() {
        return owners.stream().map(Owner::address).toList();
    }

    /**
     * Returns the owners in the order to call them: healthy ones first, starting with the followed
     * one. A hung owner would delay the caller for a full timeout.
     */
    List<NodeAddress> inCallOrder() {
        return owners.stream()
                .sorted(
                        Comparator.comparing(Owner::isHealthy)
                                .reversed()
                                .thenComparing(owner -> !owner.address().equals(followed)))
                .map(Owner::address)
                .toList();
    }

    /**
     * Omits the addresses at which another disk responds, because release 0.2.0 accepts any
     * cluster's proposals.
     */
    List<NodeAddress> withDataInCallOrder() {
        return new QuorumHealth(owners.stream().filter(owner -> !owner.lost()).toList(), followed)
                .inCallOrder();
    }

    public boolean isReplicated() {
        return owners.size() > 1;
    }

    public int healthyCount() {
        return (int) owners.stream().filter(Owner::isHealthy).count();
    }

    public int quorum() {
        return owners.size() / 2 + 1;
    }

    /**
     * Returns whether the owners have a quorum. One owner that has a leader proves it, even if this
     * coordinator cannot reach the others. Without a majority, the leader steps down and its
     * followers time out within a second.
     */
    public boolean hasQuorum() {
        return owners.stream().anyMatch(Owner::isHealthy);
    }

    /**
     * Returns why the owners cannot elect a leader. Empty during an election, and if the cause is a
     * rejected key or certificate.
     */
    public Optional<String> missingMajorityReason() {
        if (owners.isEmpty() || hasQuorum()) return Optional.empty();
        List<String> missing =
                owners.stream()
                        .filter(owner ->
                                owner.role() == RaftRole.NONE
                                        && owner.errorCode() == ReasonCode.NONE)
                        .map(owner -> owner.address().uri())
                        .toList();
        if (owners.size() - missing.size() >= quorum()) return Optional.empty();
        return Optional.of(
                isReplicated()
                        ? "the metadata has no quorum without the owners "
                                + String.join(", ", missing)
                        : "the only metadata owner, " + missing.getFirst() + ", is unavailable");
    }

    /** Returns whether every owner is running with its data, and lacks only a leader. */
    boolean isElecting() {
        return !owners.isEmpty()
                && owners.stream().allMatch(owner -> NO_LEADER.equals(owner.error()));
    }

    /**
     * Returns whether too few owners still have their data, so that starting the others would not
     * restore a quorum.
     */
    private boolean hasLostMajority() {
        return owners.stream().filter(owner -> !owner.lost()).count() < quorum();
    }

    /**
     * Returns the problems of the Raft group as a whole, for operators. A single owner counts as a
     * problem.
     */
    public List<Problem> problems() {
        if (!hasQuorum()) {
            return List.of(
                    new Problem(
                            ProblemCode.METADATA_NO_QUORUM,
                            "the cluster metadata cannot be changed: the metadata owners have no"
                                    + " quorum ("
                                    + quorum()
                                    + " of "
                                    + owners.size()
                                    + " are required);"
                                    + " failover is blocked until they do"));
        }
        var problems = new ArrayList<Problem>();
        if (rollback != null) problems.add(new Problem(ProblemCode.METADATA_ROLLED_BACK, rollback));
        if (!isReplicated()) {
            problems.add(
                    new Problem(
                            ProblemCode.METADATA_NOT_REPLICATED,
                            "the only metadata owner is "
                                    + owners.getFirst().address()
                                    + ": failover is impossible while it is down; "
                                    + MetadataAdvice.of(addresses()).addOwners()));
        }
        return problems;
    }

    /** Returns why the local image may be stale, or empty if there is a quorum. */
    public Optional<String> staleImageReason() {
        if (owners.isEmpty() || hasQuorum()) return Optional.empty();
        return Optional.of(
                "the metadata owners have no quorum, so this coordinator's metadata may be stale");
    }

    /**
     * Returns the message for a missing quorum, with each owner's state, the impact and the remedy.
     */
    String noQuorumMessage() {
        var states = new ArrayList<String>();
        for (Owner owner : owners) states.add(owner.describe());
        return "the metadata owners have no quorum ("
                + String.join("; ", states)
                + "). Reads and writes of known collections continue;"
                + " databases, collections and primaries cannot be changed until "
                + quorum()
                + " of "
                + owners.size()
                + " owners are running and can reach each other"
                + (hasLostMajority()
                        ? ". " + MetadataAdvice.of(addresses()).lostQuorum()
                        : ": start the missing owners"
                                + MetadataAdvice.of(addresses()).ifOwnersAreLost());
    }
}
