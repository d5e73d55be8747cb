package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.backend.health.HealthReport;
import io.lynse.backend.health.MemoryProblems;
import io.lynse.backend.health.StorageProblems;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenGroup;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMember;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.model.cluster.UploadReport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Reduces observations to few problems, each with an action that ends it.
 *
 * <p>The diagnosis runs from causes to effects: nodes, members, the metadata, shard groups and
 * uploads. Each step omits what an earlier step explains. For example, the stale replicas and the
 * missing primaries of a dead node are part of that node's problem.
 */
final class ClusterDiagnosis {

    private ClusterDiagnosis() {}

    static HealthReport of(ClusterObservation seen) {
        // Equal nodes need the quorum to place replicas. /api/v1/cluster/status has the same rule.
        boolean down =
                !seen.groups().stream().allMatch(seen::acceptsWrites)
                        || (seen.hasEqualNodes() && !seen.hasQuorum());
        var nodes = new NodeFaults(seen);
        var members = new MemberFaults(seen, nodes);
        var problems = new ArrayList<HealthProblem>();
        if (seen.restoreProgress() != null) {
            // Until the restore is complete, the primaries are placeholders and the replicas are
            // empty.
            problems.add(StorageProblems.restoreRunning(seen.restoreProgress()));
            nodes.problems().stream()
                    .filter(problem -> !problem.code().equals("other_node"))
                    .forEach(problems::add);
            return HealthReport.of(down, problems);
        }
        problems.addAll(nodes.problems());
        slowDisks(seen).ifPresent(problems::add);
        problems.addAll(members.problems());
        problems.addAll(inaccessibleFiles(seen));
        problems.addAll(new MetadataFaults(seen, nodes, members).problems());
        problems.addAll(missingPrimaries(seen, nodes));
        missingMembers(seen).ifPresent(problems::add);
        plannedCopies(seen).ifPresent(problems::add);
        failingUploads(seen).ifPresent(problems::add);
        missingObjects(seen).ifPresent(problems::add);
        storeSettings(seen).ifPresent(problems::add);
        problems.addAll(new SharedMachines(seen).problems());
        problems.addAll(overcommittedMemory(seen));
        return HealthReport.of(down, problems);
    }

    /**
     * All slow disks are one problem. A replica that falls out of sync on such a disk remains a
     * problem of its own, because it makes a restart unsafe.
     */
    private static Optional<HealthProblem> slowDisks(ClusterObservation seen) {
        List<SeenMember> slow =
                seen.members().stream()
                        .filter(member -> !member.report().slowFsync().isZero())
                        .toList();
        List<String> nodes = slow.stream().map(SeenMember::node).sorted().toList();
        return slow.stream()
                .map(member -> member.report().slowFsync())
                .max(Duration::compareTo)
                .map(longest ->
                        StorageProblems.diskSlow(
                                Phrases.list(nodes), Phrases.groupsOf(slow), longest));
    }

    /** Nodes with the same warning are one problem. */
    private static List<HealthProblem> overcommittedMemory(ClusterObservation seen) {
        var nodes = new TreeMap<String, SortedSet<String>>();
        for (SeenMember member : seen.members()) {
            for (String warning : member.report().memoryWarnings())
                nodes.computeIfAbsent(warning, _ -> new TreeSet<>()).add(member.node());
        }
        return nodes.entrySet().stream()
                .map(each ->
                        MemoryProblems.overcommitted(
                                Phrases.list(List.copyOf(each.getValue())), each.getKey()))
                .toList();
    }

    /**
     * Only a primary without an in-sync replica keeps running without access to a collection's
     * files.
     */
    private static List<HealthProblem> inaccessibleFiles(ClusterObservation seen) {
        return seen.members().stream()
                .filter(member -> !member.report().accessFailure().isEmpty())
                .map(member ->
                        HealthProblem.of(
                                HealthCode.COLLECTION_UNAVAILABLE,
                                Level.CRITICAL,
                                member.node(),
                                Phrases.groupsOf(List.of(member)),
                                "A collection on "
                                        + member.node()
                                        + " is unavailable"
                                        + Phrases.detail(member.report().accessFailure()),
                                "Fix the owner or mode of the files, and restart " + member.node()))
                .toList();
    }

    private static List<HealthProblem> missingPrimaries(ClusterObservation seen, NodeFaults nodes) {
        Map<ProblemCode, List<SeenGroup>> byCode = new EnumMap<>(ProblemCode.class);
        Map<ProblemCode, String> reasons = new EnumMap<>(ProblemCode.class);
        for (SeenGroup group : seen.groups()) {
            Problem problem = group.primaryProblem();
            if (problem == null) continue;
            if (nodes.includes(group.primary().node()) && !blocksPromotion(problem.code()))
                continue;
            byCode.computeIfAbsent(problem.code(), _ -> new ArrayList<>()).add(group);
            reasons.putIfAbsent(problem.code(), problem.message());
        }
        var problems = new ArrayList<HealthProblem>();
        byCode.forEach((code, groups) -> {
            List<String> ids = groups.stream().map(SeenGroup::id).toList();
            problems.add(
                    HealthProblem.of(
                            code,
                            Level.CRITICAL,
                            Phrases.list(ids),
                            ids,
                            "There is no working primary in "
                                    + Phrases.shardGroups(ids)
                                    + Phrases.detail(reasons.getOrDefault(code, "")),
                            actionWithoutPrimary(code, seen.hasQuorum())));
        });
        return problems;
    }

    /** Returns whether the code is a fault of its own, even if the primary's node has failed. */
    private static boolean blocksPromotion(ProblemCode code) {
        return code == ProblemCode.NO_INTACT_MEMBER
                || code == ProblemCode.WAITING_FOR_WITNESS
                || code == ProblemCode.RESTARTED_MEMBER_BEHIND;
    }

    private static String actionWithoutPrimary(ProblemCode code, boolean hasQuorum) {
        return switch (code) {
            case NOT_PROBED -> "Wait a few seconds for the first health probe";
            case PROMOTION_PENDING ->
                    hasQuorum
                            ? "Wait a few seconds for the promotion"
                            : "Restore the metadata quorum, which a promotion needs";
            case PRIMARY_FAILURE_UNCONFIRMED ->
                    "Wait a few seconds. If the problem persists, check the network between this"
                            + " coordinator and the primary";
            case WAITING_FOR_WITNESS ->
                    "Start another in-sync member. If all others are permanently lost, run lynse"
                            + " cluster force-promote for the restarted member";
            case RESTARTED_MEMBER_BEHIND ->
                    "Start the member that has the newest data. If it is permanently lost, see \"A"
                        + " primary restored from an old disk\" in docs/operations/corruption.md";
            case NO_INTACT_MEMBER ->
                    "Start any in-sync member that is down, and restart a member whose fsync"
                            + " failed. Otherwise, see \"Manual repair\" in"
                            + " docs/operations/corruption.md";
            default ->
                    "Check the primary's log. If the problem persists, restart the primary's node";
        };
    }

    private static Optional<HealthProblem> missingMembers(ClusterObservation seen) {
        int minimum = seen.durability().minActiveMembers();
        List<String> rejecting = smallerThan(seen, _ -> minimum);
        if (!rejecting.isEmpty()) {
            return Optional.of(
                    HealthProblem.of(
                                    ProblemCode.TOO_FEW_ACTIVE_MEMBERS,
                                    Level.CRITICAL,
                                    Phrases.list(rejecting),
                                    rejecting,
                                    "Writes to %s fail, because they need %d members (min_active_members)"
                                            .formatted(Phrases.shardGroups(rejecting), minimum),
                                    seen.hasEqualNodes()
                                            ? "Add a node with the ingest role"
                                            : "Add a replica with lynse cluster add-replica")
                            .withLastResort(
                                    "Otherwise, accept fewer copies of each write by lowering the"
                                            + " minimum",
                                    "lynse cluster set-min-active-members "
                                            + seen.groups().stream()
                                                    .mapToInt(group -> group.members().size())
                                                    .min()
                                                    .orElseThrow()));
        }
        List<String> small = smallerThan(seen, SeenGroup::expectedMembers);
        if (small.isEmpty()) return Optional.empty();
        return Optional.of(
                HealthProblem.of(
                        HealthCode.REPLICA_MISSING,
                        Level.WARNING,
                        Phrases.list(small),
                        small,
                        "There are fewer members than the replication factor in "
                                + Phrases.shardGroups(small),
                        "Wait until the cluster has placed the replicas, which needs a metadata"
                                + " quorum"));
    }

    private static Optional<HealthProblem> plannedCopies(ClusterObservation seen) {
        List<String> groups =
                seen.groups().stream()
                        .filter(group -> hasPlannedCopy(seen, group))
                        .map(SeenGroup::id)
                        .toList();
        if (groups.isEmpty()) return Optional.empty();
        return Optional.of(
                HealthProblem.of(
                        HealthCode.REPLICA_COPYING,
                        Level.INFO,
                        Phrases.list(groups),
                        groups,
                        "The cluster is adding replicas to " + Phrases.shardGroups(groups),
                        "No action is needed for these copies"));
    }

    private static boolean hasPlannedCopy(ClusterObservation seen, SeenGroup group) {
        int size = group.members().size();
        return (size >= group.expectedMembers() && size < group.wantedMembers())
                || group.members().stream()
                        .map(SeenMember::uri)
                        .anyMatch(seen.plannedFills()::contains);
    }

    private static List<String> smallerThan(
            ClusterObservation seen, ToIntFunction<SeenGroup> size) {
        return seen.groups().stream()
                .filter(group -> group.members().size() < size.applyAsInt(group))
                .map(SeenGroup::id)
                .toList();
    }

    private static Optional<HealthProblem> missingObjects(ClusterObservation seen) {
        var reports = new TreeMap<String, UploadReport>();
        for (SeenMember member : seen.members()) {
            UploadReport uploads = member.report().uploads();
            if (uploads != null && uploads.missingObjects() > 0)
                reports.put(member.group(), uploads);
        }
        int objects = reports.values().stream().mapToInt(UploadReport::missingObjects).sum();
        List<String> groups = List.copyOf(reports.keySet());
        return reports.values().stream()
                .findFirst()
                .map(first -> StorageProblems.objectsMissing(first.location(), objects, groups));
    }

    /** All writers use one store, so their failures are one problem. */
    private static Optional<HealthProblem> failingUploads(ClusterObservation seen) {
        var failing = new ArrayList<UploadReport>();
        var groups = new ArrayList<String>();
        for (SeenMember member : seen.members()) {
            UploadReport uploads = member.report().uploads();
            if (uploads == null || !uploads.isFailing()) continue;
            failing.add(uploads);
            groups.add(member.group());
        }
        if (seen.imageUploads() != null && seen.imageUploads().isFailing())
            failing.add(seen.imageUploads());
        return failing.stream()
                .findFirst()
                .map(report -> StorageProblems.uploadFailing(report, groups));
    }

    private static Optional<HealthProblem> storeSettings(ClusterObservation seen) {
        return seen.reported().stream()
                .filter(problem -> problem.code() == ProblemCode.OBJECT_STORE_NOT_CONFIGURED)
                .findFirst()
                .map(problem ->
                        HealthProblem.of(
                                problem.code(),
                                Level.WARNING,
                                "object store",
                                List.of(),
                                "The object store settings differ: " + problem.message(),
                                "Give every process the same object store settings, and"
                                        + " restart each changed process"));
    }
}
