package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.backend.health.StorageProblems;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenGroup;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMember;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.model.cluster.DataIntegrity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the faults of members whose nodes respond. A member has at most one fault, and the members
 * of a node that have the same fault are one problem.
 */
final class MemberFaults {

    /** The faults, with each root cause before the faults that it can explain. */
    private enum Kind {
        DISK_FULL,
        FSYNC_FAILED,
        CORRUPT,
        DIVERGED,
        UNRESPONSIVE,
        CUT_OFF,
        UNREACHABLE,
        REBUILD_STALLED,
        REBUILDING,
        CATCHING_UP,
        HTTP_FALLBACK
    }

    private record Key(Kind kind, String node) {}

    private record Affected(SeenGroup group, SeenMember member) {}

    private final ClusterObservation seen;
    private final Map<Key, List<Affected>> found =
            new TreeMap<>(Comparator.comparing(Key::kind).thenComparing(Key::node));

    MemberFaults(ClusterObservation seen, NodeFaults nodes) {
        this.seen = seen;
        for (SeenGroup group : seen.groups()) {
            for (SeenMember member : group.members()) {
                if (nodes.includes(member.node())) continue;
                kindOf(group, member)
                        .map(kind -> new Key(kind, member.node()))
                        .ifPresent(key ->
                                found.computeIfAbsent(key, _ -> new ArrayList<>())
                                        .add(new Affected(group, member)));
            }
        }
    }

    private Optional<Kind> kindOf(SeenGroup group, SeenMember member) {
        var report = member.report();
        boolean stale = !member.inSync() && seen.durability().synchronous();
        if (report.diskFull()) return Optional.of(Kind.DISK_FULL);
        if (report.integrity() == DataIntegrity.UNCERTAIN) return Optional.of(Kind.FSYNC_FAILED);
        if (report.integrity() != DataIntegrity.INTACT) return Optional.of(Kind.CORRUPT);
        if (group.divergedUris().contains(member.uri())) return Optional.of(Kind.DIVERGED);
        boolean planned = seen.plannedFills().contains(member.uri());
        if (planned && member.state() == NodeState.NOT_JOINED) return Optional.empty();
        if (member.isUnavailable()) return Optional.of(Kind.UNRESPONSIVE);
        if (member.isHealthy() && blockedCaller(group, member).isPresent()) {
            return Optional.of(stale ? Kind.CUT_OFF : Kind.UNREACHABLE);
        }
        // A replica cannot catch up without a primary, and that problem is reported for the group.
        if (group.primaryProblem() == null) {
            if (report.rebuild() != null && !report.rebuild().problem().isEmpty())
                return Optional.of(Kind.REBUILD_STALLED);
            if ((stale && !planned) || (member.inSync() && report.unverified()))
                return Optional.of(
                        report.rebuild() != null && seen.hasQuorum()
                                ? Kind.REBUILDING
                                : Kind.CATCHING_UP);
        }
        return report.fallbackReason().isEmpty()
                ? Optional.empty()
                : Optional.of(Kind.HTTP_FALLBACK);
    }

    /** Returns a member that cannot reach the given one, preferably the primary. */
    private static Optional<SeenMember> blockedCaller(SeenGroup group, SeenMember member) {
        return group.members().stream()
                .filter(other -> other.report().unreachable().containsKey(member.uri()))
                .findFirst();
    }

    /** Returns whether the node responds to the coordinator, but not to other members. */
    boolean isUnreachable(String node) {
        return found.containsKey(new Key(Kind.CUT_OFF, node))
                || found.containsKey(new Key(Kind.UNREACHABLE, node));
    }

    List<HealthProblem> problems() {
        return found.entrySet().stream()
                .map(entry -> describe(entry.getKey(), entry.getValue()))
                .toList();
    }

    private HealthProblem describe(Key key, List<Affected> affected) {
        String node = key.node();
        List<String> groups = affected.stream().map(each -> each.group().id()).toList();
        SeenGroup group = affected.getFirst().group();
        SeenMember member = affected.getFirst().member();
        String data = "The data of " + Phrases.shardGroups(groups) + " on " + node;
        String stale = data + " is not in sync, so it cannot be promoted automatically";
        Level severity =
                affected.stream().allMatch(each -> seen.acceptsWrites(each.group()))
                        ? Level.WARNING
                        : Level.CRITICAL;
        return switch (key.kind()) {
            case DISK_FULL -> diskFull(node, groups, affected);
            case FSYNC_FAILED ->
                    HealthProblem.of(
                            HealthCode.RESTART_REQUIRED,
                            severity,
                            node,
                            groups,
                            data
                                    + " is not served after a fatal error"
                                    + Phrases.detail(member.reason()),
                            "Correct the cause, and restart "
                                    + node
                                    + ". If an fsync failed, check the disk");
            case CORRUPT ->
                    HealthProblem.of(
                            HealthCode.DATA_CORRUPT,
                            severity,
                            node,
                            groups,
                            data + " is corrupt" + Phrases.detail(member.reason()),
                            "Check the disk of "
                                    + node
                                    + ". If another member has intact data, the replica is rebuilt"
                                    + " automatically. Otherwise, see"
                                    + " docs/operations/corruption.md");
            case DIVERGED ->
                    HealthProblem.of(
                                    ProblemCode.REPLICAS_DIVERGED,
                                    severity,
                                    node,
                                    groups,
                                    data
                                            + " has other rows than the primary, and no majority"
                                            + " shows which rows are correct",
                                    "Find out which rows are correct. See \"Members that differ\""
                                            + " in docs/operations/corruption.md")
                            .withLastResort(
                                    "If the primary's rows are correct, rebuild this replica",
                                    Phrases.command("rebuild", member));
            case UNRESPONSIVE ->
                    HealthProblem.of(
                            ProblemCode.NODE_NOT_HEALTHY,
                            severity,
                            node,
                            groups,
                            data
                                    + " is not served, although the node responds"
                                    + Phrases.detail(member.reason()),
                            "Check the log of "
                                    + node
                                    + ". A replica that does not recover within 5 minutes is"
                                    + " rebuilt automatically");
            case CUT_OFF ->
                    HealthProblem.of(
                            ProblemCode.REPLICA_OUT_OF_SYNC,
                            severity,
                            node,
                            groups,
                            stale + ". " + blockedCall(group, member),
                            reconnect(node));
            case UNREACHABLE ->
                    HealthProblem.of(
                            ProblemCode.PEER_UNREACHABLE,
                            severity,
                            node,
                            groups,
                            blockedCall(group, member),
                            reconnect(node));
            case REBUILD_STALLED ->
                    HealthProblem.of(
                            ProblemCode.REPLICA_OUT_OF_SYNC,
                            severity,
                            node,
                            groups,
                            stale + ". " + progress(member),
                            "Check the free disk space of "
                                    + node
                                    + " and its connection to "
                                    + group.primary().node()
                                    + ". The transfer resumes automatically");
            case REBUILDING ->
                    HealthProblem.of(
                            ProblemCode.REPLICA_OUT_OF_SYNC,
                            severity,
                            node,
                            groups,
                            stale + ". " + progress(member),
                            "Wait until the replica has caught up");
            case CATCHING_UP ->
                    seen.hasQuorum()
                            ? HealthProblem.of(
                                            ProblemCode.REPLICA_OUT_OF_SYNC,
                                            severity,
                                            node,
                                            groups,
                                            stale + ". " + progress(member),
                                            "Wait until the replica has caught up")
                                    .withLastResort(
                                            "If its lag does not shrink, rebuild it",
                                            Phrases.command("rebuild", member))
                            : HealthProblem.of(
                                    ProblemCode.REPLICA_OUT_OF_SYNC,
                                    severity,
                                    node,
                                    groups,
                                    stale
                                            + ". The in-sync set cannot change without a metadata"
                                            + " quorum",
                                    "Restore the metadata quorum. The replica then catches up"
                                            + " automatically");
            case HTTP_FALLBACK ->
                    HealthProblem.of(
                            ProblemCode.HTTP_FALLBACK,
                            Level.WARNING,
                            node,
                            groups,
                            "Calls to " + node + " use HTTP: " + member.report().fallbackReason(),
                            "Open the gRPC port of "
                                    + node
                                    + " to the coordinators and the shard nodes");
        };
    }

    private static HealthProblem diskFull(
            String node, List<String> groups, List<Affected> affected) {
        List<String> led =
                affected.stream()
                        .filter(each -> each.group().primary().equals(each.member()))
                        .map(each -> each.group().id())
                        .toList();
        return led.isEmpty()
                ? StorageProblems.diskFull(
                        Level.WARNING, node, groups, "The node cannot accept writes as a primary")
                : StorageProblems.diskFull(
                        Level.CRITICAL,
                        node,
                        groups,
                        "Writes to " + Phrases.shardGroups(led) + " fail");
    }

    private static String blockedCall(SeenGroup group, SeenMember member) {
        SeenMember caller = blockedCaller(group, member).orElseThrow();
        return "Node %s cannot reach %s%s"
                .formatted(
                        caller.node(),
                        member.node(),
                        Phrases.detail(
                                caller.report().unreachable().getOrDefault(member.uri(), "")));
    }

    private String reconnect(String node) {
        return seen.hasEqualNodes()
                ? "Open the cluster port of "
                        + node
                        + " to the other nodes, and give all nodes the same shard_api_key"
                : "Open the gRPC port of "
                        + node
                        + " to the other shard nodes, and give all of them the same --api-key";
    }

    private static String progress(SeenMember member) {
        RebuildProgress rebuild = member.report().rebuild();
        if (rebuild == null) return "The replica is catching up with its primary";
        if (!rebuild.problem().isEmpty())
            return "The snapshot transfer has stalled: " + rebuild.problem();
        return "The replica is receiving a snapshot: %d of %d bytes"
                .formatted(rebuild.bytesDone(), rebuild.bytesTotal());
    }
}
