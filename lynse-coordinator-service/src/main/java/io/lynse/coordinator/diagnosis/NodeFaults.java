package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenGroup;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenHost;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMember;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenOwner;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.ReasonCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the nodes that the coordinator cannot use. Each is one problem, whatever it hosts. */
final class NodeFaults {

    private record Fault(NodeState state, String reason) {}

    private final ClusterObservation seen;
    private final Map<String, Fault> faults = new TreeMap<>();

    NodeFaults(ClusterObservation seen) {
        this.seen = seen;
        if (seen.hasEqualNodes()) {
            seen.hosts()
                    .forEach(host ->
                            faultOf(host).ifPresent(fault -> faults.put(host.name(), fault)));
            return;
        }
        for (SeenMember member : seen.members()) {
            if (member.isHealthy() || member.state() == NodeState.UNKNOWN) continue;
            faults.put(member.node(), new Fault(member.state(), member.reason()));
        }
        // An owner that is in no shard group is not probed as a member.
        for (SeenOwner owner : seen.owners()) {
            String error = owner.error();
            if (error != null
                    && !owner.responds()
                    && !owner.lost()
                    && membersOn(List.of(owner.node())).isEmpty()) {
                faults.put(owner.node(), faultOf(error, owner.errorCode(), NodeState.UNHEALTHY));
            }
        }
    }

    private Optional<Fault> faultOf(SeenHost host) {
        if (host.failure().isEmpty()) return Optional.empty();
        Optional<SeenMember> failed =
                membersOn(List.of(host.name())).stream()
                        .filter(SeenMember::isUnavailable)
                        .findFirst();
        if (failed.isPresent())
            return failed.map(member -> new Fault(member.state(), member.reason()));
        return Optional.of(
                faultOf(
                        host.failure(),
                        host.failureCode(),
                        host.liveness().isDown() ? NodeState.UNHEALTHY : NodeState.SUSPECT));
    }

    private static Fault faultOf(String failure, ReasonCode code, NodeState otherwise) {
        return new Fault(
                switch (code) {
                    case CERTIFICATE_REJECTED -> NodeState.WRONG_CERTIFICATE;
                    case KEY_REJECTED -> NodeState.WRONG_KEY;
                    default -> otherwise;
                },
                failure);
    }

    boolean includes(String node) {
        return faults.containsKey(node);
    }

    /** Returns whether the node has a fault that starting it would not end. */
    boolean isMisconfigured(String node) {
        Fault fault = faults.get(node);
        return fault != null
                && fault.state() != NodeState.UNHEALTHY
                && fault.state() != NodeState.SUSPECT;
    }

    List<HealthProblem> problems() {
        var problems = new ArrayList<HealthProblem>();
        List<String> rejecting = faults.keySet().stream().filter(this::rejectsKey).toList();
        if (!rejecting.isEmpty()) problems.add(wrongKey(rejecting));
        faults.forEach((node, fault) -> {
            if (rejectsKey(node)) return;
            problems.add(
                    isMisconfigured(node) ? misconfigured(node, fault) : unresponsive(node, fault));
        });
        return problems;
    }

    private boolean rejectsKey(String node) {
        Fault fault = faults.get(node);
        return fault != null && fault.state() == NodeState.WRONG_KEY;
    }

    /** If no other node accepts the key, the coordinator's setting is the likely error. */
    private HealthProblem wrongKey(List<String> nodes) {
        boolean othersAccept =
                seen.members().stream()
                        .anyMatch(member ->
                                member.isHealthy() && !member.node().equals(seen.observer()));
        String names = Phrases.list(nodes);
        String subject = othersAccept ? names : seen.observer();
        String action;
        if (seen.hasEqualNodes()) {
            action =
                    "Set shard_api_key (default: api_key) on %s to the value that the other nodes use, and restart %s"
                            .formatted(subject, subject);
        } else if (othersAccept) {
            action =
                    "Restart %s with the --api-key of the other shard nodes, which is the coordinators' --shard-api-key"
                            .formatted(names);
        } else {
            action =
                    "Restart this coordinator with --shard-api-key set to the --api-key of the"
                            + " shard nodes";
        }
        String cause = "The shard key of %s is rejected by %s.".formatted(seen.observer(), names);
        return problem(NodeState.WRONG_KEY, subject, nodes, cause, action);
    }

    private HealthProblem unresponsive(String node, Fault fault) {
        if (fault.state() == NodeState.SUSPECT) {
            return problem(
                    ProblemCode.NODE_NOT_HEALTHY,
                    node,
                    List.of(node),
                    "Node "
                            + node
                            + " missed a health probe"
                            + Phrases.detail(fault.reason())
                            + ".",
                    "Wait a few seconds. If this recurs, check the node's load and network");
        }
        boolean failsOver =
                seen.hasQuorum()
                        && firstGroupLedBy(node).stream()
                                .flatMap(group -> group.members().stream())
                                .anyMatch(member -> member.isHealthy() && member.inSync());
        HealthProblem problem =
                problem(
                        ProblemCode.NODE_NOT_HEALTHY,
                        node,
                        List.of(node),
                        "Node " + node + " does not respond" + Phrases.detail(fault.reason()) + ".",
                        "Start "
                                + node
                                + ", or restore the network connection to it."
                                + replacementNotice(node)
                                + (failsOver
                                        ? " An in-sync replica is promoted automatically"
                                        : ""));
        // Without a quorum no operator command succeeds, so none is suggested.
        return failsOver || !seen.hasQuorum() ? problem : withRemedyIfLost(problem, node);
    }

    private Optional<SeenGroup> firstGroupLedBy(String node) {
        return seen.groups().stream()
                .filter(group -> group.primary().node().equals(node))
                .findFirst();
    }

    private String replacementNotice(String node) {
        Duration left =
                seen.hosts().stream()
                        .filter(host -> host.name().equals(node))
                        .findFirst()
                        .map(SeenHost::replacementIn)
                        .orElse(null);
        if (left == null || !seen.hasQuorum()) return "";
        long seconds = left.toSeconds();
        return " The replacement of its replicas starts in %s, or when you drain the node."
                .formatted(seconds < 120 ? seconds + " s" : Math.ceilDiv(seconds, 60) + " min");
    }

    private HealthProblem withRemedyIfLost(HealthProblem problem, String node) {
        String prefix = "If the node is permanently lost, ";
        SeenGroup group = firstGroupLedBy(node).orElse(null);
        if (group != null) {
            List<SeenMember> survivors =
                    group.members().stream().filter(SeenMember::isHealthy).toList();
            if (!survivors.isEmpty()) {
                return problem.withLastResort(
                        prefix
                                + "force-promote a replica that is not in sync, which can lose"
                                + " acknowledged writes",
                        Phrases.command("force-promote", survivors.getFirst()));
            }
            if (seen.imageUploads() == null) return problem;
            return problem.withLastResort(
                    "If every member of a group is permanently lost, start the members with empty"
                            + " data directories, and restore the group from the object store",
                    "lynse cluster restore-group " + group.id());
        }
        List<SeenMember> members = membersOn(List.of(node));
        if (seen.hasEqualNodes()) {
            return problem.withLastResort(
                    members.isEmpty()
                            ? prefix + "forget it"
                            : prefix
                                    + "add a node unless another one can take its replicas, and"
                                    + " then forget it",
                    "lynse cluster forget " + node);
        }
        if (members.isEmpty())
            return problem.withLastResort(
                    prefix + "replace it with lynse cluster change-owners", null);
        return problem.withLastResort(
                prefix
                        + "add a replacement with lynse cluster add-replica, "
                        + (seen.isOwner(node)
                                ? "replace it as a metadata owner with lynse cluster change-owners,"
                                        + " "
                                : "")
                        + "and remove it",
                Phrases.command("remove-replica", members.getFirst()));
    }

    private HealthProblem misconfigured(String node, Fault fault) {
        String action =
                switch (fault.state()) {
                    case WRONG_VERSION -> "Run the same release on all nodes and coordinators";
                    case WRONG_CERTIFICATE ->
                            "Check the node's certificate, its host names and dates, and the TLS"
                                    + " authority. Either all processes use TLS or none does";
                    case GRPC_UNREACHABLE -> "Open the node's gRPC port, and check its log";
                    case OTHER_NODE ->
                            "Restore the node's original data directory. If it is lost, keep the"
                                + " empty node running, and the group's primary rebuilds it. If all"
                                + " members have lost their data, run lynse cluster restore-group";
                    case COPIED_NODE ->
                            "Restart the copy with --adopt-copy. If the member has moved to this"
                                    + " address, run lynse cluster move instead";
                    case NOT_JOINED ->
                            "If the node has standalone data that you need, copy it with lynse"
                                    + " cluster adopt. Then restart the node with a new, empty data"
                                    + " directory, and keep the old one";
                    case OTHER_CLUSTER, OTHER_GROUP ->
                            "Restart the node with its own data directory, or with a new, empty"
                                + " one. Keep the present directory, which may hold the last copy"
                                + " of its data";
                    case UNKNOWN, HEALTHY, SUSPECT, UNHEALTHY, WRONG_KEY ->
                            throw new IllegalArgumentException(
                                    "not a misconfiguration: " + fault.state());
                };
        String cause = "Node " + node + " cannot be used" + Phrases.detail(fault.reason()) + ".";
        return problem(fault.state(), node, List.of(node), cause, action);
    }

    /** Adds the impact of the nodes' absence to the cause, and derives the severity from it. */
    private HealthProblem problem(
            Enum<?> code, String subject, List<String> nodes, String cause, String action) {
        List<String> groups = Phrases.groupsOf(membersOn(nodes));
        List<String> blocked =
                seen.groups().stream()
                        .filter(group -> groups.contains(group.id()) && !seen.acceptsWrites(group))
                        .map(SeenGroup::id)
                        .toList();
        boolean owner = nodes.stream().anyMatch(seen::isOwner);
        Level severity = groups.isEmpty() && !owner ? Level.INFO : Level.WARNING;
        if (!blocked.isEmpty() || (owner && !seen.hasQuorum())) severity = Level.CRITICAL;
        String impact = "";
        if (!blocked.isEmpty()) {
            impact = " Writes to " + Phrases.shardGroups(blocked) + " fail";
        } else if (severity == Level.CRITICAL) {
            impact = " The metadata has no quorum";
        } else if (!groups.isEmpty()) {
            impact = " Redundancy is reduced in " + Phrases.shardGroups(groups);
        }
        return HealthProblem.of(code, severity, subject, groups, cause + impact, action);
    }

    private List<SeenMember> membersOn(List<String> nodes) {
        return seen.members().stream().filter(member -> nodes.contains(member.node())).toList();
    }
}
