package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenGroup;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMachine;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMember;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenOwner;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the quorum and the shard groups that the failure of one machine would stop.
 *
 * <p>A finding is a warning only if the present nodes allow a safe placement, and all of them
 * report their machines. Otherwise, a small cluster or one in a rolling upgrade could not become
 * healthy.
 */
final class SharedMachines {
    private static final String ADD_MACHINES =
            "To tolerate the failure of a machine, spread the nodes evenly over at least three"
                    + " machines";

    private record Exposure(String machine, Level severity) {}

    private final ClusterObservation seen;
    private final boolean allKnown;

    SharedMachines(ClusterObservation seen) {
        this.seen = seen;
        allKnown = seen.machines().values().stream().noneMatch(machine -> machine.name().isEmpty());
    }

    List<HealthProblem> problems() {
        Map<String, Integer> all = countByMachine(seen.machines().keySet());
        if (all.size() == 1) {
            return allKnown && seen.machines().size() > 1
                    ? List.of(singleMachine(all.keySet().iterator().next()))
                    : List.of();
        }
        var problems = new ArrayList<HealthProblem>();
        List<String> owners = seen.owners().stream().map(SeenOwner::node).toList();
        exposure(owners, owners.size() / 2 + 1, SeenMachine::canVote)
                .map(this::exposedQuorum)
                .ifPresent(problems::add);
        var groups = new TreeMap<String, Exposure>();
        for (SeenGroup group : seen.groups()) {
            List<String> nodes =
                    group.members().stream()
                            .filter(member -> !seen.plannedFills().contains(member.uri()))
                            .map(SeenMember::node)
                            .toList();
            exposure(nodes, seen.durability().minActiveMembers(), SeenMachine::canStore)
                    .ifPresent(exposure -> groups.put(group.id(), exposure));
        }
        if (!groups.isEmpty()) problems.add(exposedGroups(groups));
        return problems;
    }

    /** Finds a machine that runs several of the nodes, and without which too few remain. */
    private Optional<Exposure> exposure(
            List<String> nodes, int needed, Predicate<SeenMachine> isCandidate) {
        int perMachineMax = Math.max(1, nodes.size() - needed);
        List<String> candidates =
                seen.machines().entrySet().stream()
                        .filter(node -> isCandidate.test(node.getValue()))
                        .map(Map.Entry::getKey)
                        .toList();
        int safePlaces =
                countByMachine(candidates).values().stream()
                        .mapToInt(count -> Math.min(count, perMachineMax))
                        .sum();
        Level severity = allKnown && safePlaces >= nodes.size() ? Level.WARNING : Level.INFO;
        return countByMachine(nodes).entrySet().stream()
                .filter(machine -> machine.getValue() > perMachineMax)
                .findFirst()
                .map(machine -> new Exposure(machine.getKey(), severity));
    }

    private Map<String, Integer> countByMachine(Collection<String> nodes) {
        var counts = new TreeMap<String, Integer>();
        for (String node : nodes) {
            String machine = machineOf(node);
            if (!machine.isEmpty()) counts.merge(machine, 1, Integer::sum);
        }
        return counts;
    }

    private String machineOf(String node) {
        SeenMachine machine = seen.machines().get(node);
        return machine == null ? "" : machine.name();
    }

    private static HealthProblem singleMachine(String machine) {
        return HealthProblem.of(
                HealthCode.SINGLE_MACHINE,
                Level.INFO,
                machine,
                List.of(),
                "All nodes run on machine " + machine,
                ADD_MACHINES);
    }

    private HealthProblem exposedQuorum(Exposure exposure) {
        List<String> owners =
                seen.owners().stream()
                        .map(SeenOwner::node)
                        .filter(node -> machineOf(node).equals(exposure.machine()))
                        .sorted()
                        .toList();
        return HealthProblem.of(
                HealthCode.QUORUM_ON_ONE_MACHINE,
                exposure.severity(),
                exposure.machine(),
                List.of(),
                "The metadata would lose its quorum with machine %s, which runs the owners %s"
                        .formatted(exposure.machine(), Phrases.list(owners)),
                action(
                        exposure.severity(),
                        "Move one of these nodes to another machine, or name other owners with"
                                + " lynse cluster change-owners"));
    }

    private HealthProblem exposedGroups(Map<String, Exposure> groups) {
        Level severity =
                groups.values().stream().anyMatch(each -> each.severity() == Level.WARNING)
                        ? Level.WARNING
                        : Level.INFO;
        String machines = Phrases.list(groups.values().stream().map(Exposure::machine).toList());
        return HealthProblem.of(
                HealthCode.GROUP_ON_ONE_MACHINE,
                severity,
                machines,
                List.copyOf(groups.keySet()),
                "The failure of one machine would stop the writes to %s, because several members run on %s"
                        .formatted(Phrases.shardGroups(groups.keySet()), machines),
                action(
                        severity,
                        "Move a member to another machine, or add one there with lynse cluster"
                                + " add-replica"));
    }

    private String action(Level severity, String forShardNodes) {
        if (severity == Level.INFO) return ADD_MACHINES;
        return seen.hasEqualNodes()
                ? "Wait for the automatic move to another machine. If none starts, check the free"
                        + " disk space and the zones of the nodes"
                : forShardNodes;
    }
}
