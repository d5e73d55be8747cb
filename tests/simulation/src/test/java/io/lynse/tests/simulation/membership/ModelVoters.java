package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.metadata.MetadataAccess;
import io.lynse.coordinator.placement.MetadataVoters;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.OwnerState.Owner;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.SimNetwork;
import io.lynse.tests.simulation.membership.MembershipSimulation.Count;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** The Raft voters of one cluster. The production {@code VoterPolicy} changes them. */
final class ModelVoters {

    final UUID group;
    private final MembershipSimulation simulation;
    private final ModelCluster cluster;
    private final Map<Owner, Long> unresponsiveSince = new HashMap<>();
    private List<Owner> voters = List.of();

    ModelVoters(MembershipSimulation simulation, ModelCluster cluster, UUID group) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.group = group;
    }

    List<Owner> list() {
        return voters;
    }

    List<String> uris() {
        return voters.stream().map(ModelVoters::uriOf).toList();
    }

    boolean hasQuorum() {
        return hasQuorumOn(ModelHost::responds);
    }

    /** Returns whether the selected hosts store the logs of a majority of the voters. */
    boolean hasQuorumOn(Predicate<ModelHost> selected) {
        return voters.stream().filter(voter -> isStoredOn(voter, selected)).count()
                > voters.size() / 2;
    }

    /** Returns the voters as a coordinator observes them. Without a quorum, none knows a leader. */
    MetadataVoters observe() {
        List<String> healthy =
                voters.stream()
                        .filter(voter -> hasQuorum() && isStoredOn(voter, ModelHost::responds))
                        .map(ModelVoters::uriOf)
                        .toList();
        return new MetadataVoters(Set.copyOf(uris()), Set.copyOf(healthy));
    }

    /** Applies the next change of the policy. The cluster must have a quorum. */
    void supervise(Topology topology) {
        var states = new HashMap<String, OwnerState>();
        for (HostImage listed : topology.hosts().values()) {
            ModelHost host = simulation.respondingAt(SimNetwork.addressOf(listed.uri()));
            if (host != null) states.put(host.address, host.ownerState());
        }
        long now = simulation.world.now();
        var unresponsiveFor = new HashMap<Owner, Duration>();
        for (Owner voter : voters) {
            if (states.containsKey(voter.address())) continue;
            long since = unresponsiveSince.computeIfAbsent(voter, _ -> now);
            unresponsiveFor.put(voter, Duration.ofNanos(now - since));
        }
        unresponsiveSince.keySet().retainAll(unresponsiveFor.keySet());
        MetadataAccess.nextVoters(group, voters, states, topology, unresponsiveFor)
                .ifPresent(next -> {
                    if (!next.containsAll(voters)) simulation.count(Count.VOTER_REMOVED);
                    set(next);
                });
    }

    /** Changes the voters at once. The new ones must respond. */
    void set(List<Owner> next) {
        simulation.world.trace(83, () -> cluster.id + " has the voters " + next);
        for (Owner voter : next) {
            if (voters.contains(voter)) continue;
            Directory directory =
                    Objects.requireNonNull(simulation.respondingAt(voter.address())).directory;
            // Such a host discards its vote when it leaves its own cluster.
            if (directory.cluster != null && !directory.cluster.equals(cluster))
                throw new Violation(
                        "no host of another cluster becomes a voter", voter + " in " + cluster.id);
            directory.raftLog = cluster;
        }
        voters = next;
    }

    private boolean isStoredOn(Owner voter, Predicate<ModelHost> selected) {
        ModelHost host = simulation.hosts.get(voter.address());
        return host != null
                && selected.test(host)
                && host.directory.nodeId.equals(voter.node())
                && cluster.equals(host.directory.raftLog);
    }

    private static String uriOf(Owner voter) {
        return "grpc://" + voter.address();
    }
}
