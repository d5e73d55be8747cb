package io.lynse.coordinator.metadata;

import io.lynse.coordinator.metadata.OwnerRepairPolicy.Diagnosis;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.OwnerState.Owner;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Selects the Raft voters of a cluster with a topology. One change is made at a time, and only
 * while a majority is healthy. In order of priority:
 *
 * <ol>
 *   <li>The repairs of {@link OwnerRepairPolicy} apply.
 *   <li>A voter is replaced if it has been unresponsive for {@link #REPLACE_AFTER}, or if its host
 *       is draining, is forgotten or has lost the META role.
 *   <li>The group grows to three voters from three META hosts on, and to five from five on.
 *   <li>A larger group shrinks to three voters if a voter's host is leaving and has no replacement.
 *       Two voters shrink to one.
 *   <li>While all voters are healthy, a vote moves to a machine with fewer voters.
 * </ol>
 *
 * <p>Any other voter without a replacement stays, because removing it would not let the group
 * tolerate more failures.
 */
final class VoterPolicy {

    /** Long enough for a restart, which should not change the Raft membership. */
    static final Duration REPLACE_AFTER = Duration.ofSeconds(60);

    private static final int VOTERS_MAX = 5;
    private static final int SHRUNK_VOTERS = 3;

    private VoterPolicy() {}

    /**
     * Diagnoses the voters and selects the next change.
     *
     * @param states the state of every responding host, by gRPC address
     * @param unresponsiveFor how long each unresponsive voter has been unresponsive
     */
    static Diagnosis decide(
            CommittedOwners current,
            Map<String, OwnerState> states,
            Topology topology,
            Map<Owner, Duration> unresponsiveFor) {
        List<HostImage> eligible =
                topology.hostsWith(HostRole.META).stream()
                        .filter(host -> !host.draining())
                        .toList();
        List<Owner> staying =
                current.owners().stream()
                        .filter(voter -> eligible.stream().anyMatch(host -> isAt(host, voter)))
                        .filter(voter ->
                                unresponsiveFor
                                                .getOrDefault(voter, Duration.ZERO)
                                                .compareTo(REPLACE_AFTER)
                                        < 0)
                        .toList();
        List<Owner> spares = spares(current, states, eligible, staying);
        Diagnosis repair =
                OwnerRepairPolicy.decide(
                        current,
                        states,
                        spares.stream().map(Owner::address).toList(),
                        MetadataAdvice.EQUAL_NODES);
        if (repair.change() != null || !OwnerRepairPolicy.hasHealthyMajority(current, states)) {
            return repair;
        }
        OwnerChange change =
                spares.isEmpty()
                        ? shrink(current, states, eligible)
                        : replaceOrGrow(current, states, staying, spares);
        return new Diagnosis(
                repair.problems(),
                change != null ? change : spreadOverMachines(current, states, eligible));
    }

    /** Each change reduces the pairs of voters that share a machine, so the changes end. */
    private static @Nullable OwnerChange spreadOverMachines(
            CommittedOwners current, Map<String, OwnerState> states, List<HostImage> eligible) {
        List<HostImage> voters = healthyVoters(current, states, eligible);
        if (voters.size() < current.owners().size()
                || states.values().stream().anyMatch(state -> state.machine().isEmpty()))
            return null;
        for (HostImage voter : voters.reversed()) {
            List<HostImage> others = voters.stream().filter(host -> !host.equals(voter)).toList();
            long sharing = countOnMachine(others, voter, states);
            if (sharing == 0) continue;
            List<HostImage> better =
                    eligible.stream()
                            .filter(host -> canBecomeVoter(host, current, states))
                            .filter(host -> countOnMachine(others, host, states) < sharing)
                            .filter(host ->
                                    countInZone(others, host.zone())
                                            <= countInZone(others, voter.zone()))
                            .toList();
            if (better.isEmpty()) continue;
            Owner spare = bySpread(better, others, states).getFirst();
            return OwnerChange.swap(current, voterAt(voter), spare, mustJoin(spare, states));
        }
        return null;
    }

    /** Keeps three healthy voters, or one of two, in as many zones as possible. */
    private static @Nullable OwnerChange shrink(
            CommittedOwners current, Map<String, OwnerState> states, List<HostImage> eligible) {
        boolean allStay =
                current.owners().stream()
                        .allMatch(voter -> eligible.stream().anyMatch(host -> isAt(host, voter)));
        // Two voters remain if the replacement of a single voter was interrupted.
        int target = current.owners().size() == 2 ? 1 : SHRUNK_VOTERS;
        if (allStay || current.owners().size() <= target) return null;
        List<HostImage> healthy = healthyVoters(current, states, eligible);
        if (healthy.size() < target) return null;
        return OwnerChange.of(
                current, bySpread(healthy, List.of(), states).subList(0, target), List.of());
    }

    private static @Nullable OwnerChange replaceOrGrow(
            CommittedOwners current,
            Map<String, OwnerState> states,
            List<Owner> staying,
            List<Owner> spares) {

        // An unresponsive voter goes first, because the group already lacks its vote.
        Owner leaving =
                current.owners().stream()
                        .filter(voter -> !staying.contains(voter))
                        .min(Comparator.comparing(voter -> states.containsKey(voter.address())))
                        .orElse(null);
        if (leaving != null) {
            Owner spare = spares.getFirst();
            return OwnerChange.swap(current, leaving, spare, mustJoin(spare, states));
        }
        int voters = current.owners().size();
        int available = Math.min(VOTERS_MAX, voters + spares.size());
        int target = available % 2 == 0 ? available - 1 : available;
        if (target <= voters) return null;
        List<Owner> added = spares.subList(0, target - voters);
        var wanted = new ArrayList<>(current.owners());
        wanted.addAll(added);
        return OwnerChange.of(
                current, wanted, added.stream().filter(spare -> mustJoin(spare, states)).toList());
    }

    /** Returns the hosts that can become voters now, best first. */
    private static List<Owner> spares(
            CommittedOwners current,
            Map<String, OwnerState> states,
            List<HostImage> eligible,
            List<Owner> staying) {
        return bySpread(
                eligible.stream().filter(host -> canBecomeVoter(host, current, states)).toList(),
                eligible.stream()
                        .filter(host -> staying.stream().anyMatch(voter -> isAt(host, voter)))
                        .toList(),
                states);
    }

    /**
     * Orders hosts so that each is from the zone with the fewest voters so far. Ties are broken by
     * the voters on the machine, and then by name.
     */
    private static List<Owner> bySpread(
            List<HostImage> hosts, List<HostImage> voters, Map<String, OwnerState> states) {
        var remaining = new ArrayList<>(hosts);
        var selected = new ArrayList<>(voters);
        var ordered = new ArrayList<Owner>();
        while (!remaining.isEmpty()) {
            HostImage best =
                    remaining.stream()
                            .min(
                                    Comparator.comparingLong((HostImage host) ->
                                                    countInZone(selected, host.zone()))
                                            .thenComparingLong(
                                                    host -> countOnMachine(selected, host, states))
                                            .thenComparing(HostImage::name))
                            .orElseThrow();
            remaining.remove(best);
            selected.add(best);
            ordered.add(voterAt(best));
        }
        return ordered;
    }

    private static Owner voterAt(HostImage host) {
        return new Owner(host.nodeId(), address(host));
    }

    private static long countInZone(List<HostImage> hosts, String zone) {
        return hosts.stream().filter(host -> host.zone().equals(zone)).count();
    }

    private static long countOnMachine(
            List<HostImage> hosts, HostImage host, Map<String, OwnerState> states) {
        String machine = machineOf(host, states);
        return machine.isEmpty()
                ? 0
                : hosts.stream().filter(other -> machineOf(other, states).equals(machine)).count();
    }

    private static String machineOf(HostImage host, Map<String, OwnerState> states) {
        OwnerState state = states.get(address(host));
        return state == null ? "" : state.machine();
    }

    private static List<HostImage> healthyVoters(
            CommittedOwners current, Map<String, OwnerState> states, List<HostImage> eligible) {
        return eligible.stream()
                .filter(host ->
                        current.owners().contains(voterAt(host))
                                && OwnerCondition.of(voterAt(host), current, states)
                                        instanceof OwnerCondition.Healthy)
                .toList();
    }

    private static boolean canBecomeVoter(
            HostImage host, CommittedOwners current, Map<String, OwnerState> states) {
        OwnerState state = states.get(address(host));
        return state != null
                && state.node().equals(host.nodeId())
                && state.raftGroup().map(current.group()::equals).orElse(true)
                && current.owners().stream()
                        .noneMatch(
                                voter -> isAt(host, voter) || voter.node().equals(host.nodeId()));
    }

    /** A former voter has stopped Raft, and must join the group again. */
    private static boolean mustJoin(Owner spare, Map<String, OwnerState> states) {
        OwnerState state = states.get(spare.address());
        return state == null || state.group() == null || state.closed();
    }

    private static boolean isAt(HostImage host, Owner voter) {
        return address(host).equals(voter.address());
    }

    private static String address(HostImage host) {
        return NodeAddress.parse(host.uri()).grpcAddress();
    }
}
