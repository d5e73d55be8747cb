package io.lynse.coordinator.app.status;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.shardclient.control.ChecksumStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the problems of shard groups and their members that make a cluster degraded. */
final class ClusterProblems {

    private final ShardGroupImage group;
    private final Durability durability;
    private final ClusterHealth health;
    private final List<Problem> problems = new ArrayList<>();

    private ClusterProblems(ShardGroupImage group, Durability durability, ClusterHealth health) {
        this.group = group;
        this.durability = durability;
        this.health = health;
    }

    /** Returns the problems of all shard groups, group by group, and then those of uploads. */
    static List<Problem> of(ClusterImage image, ClusterHealth health) {
        var problems = new ArrayList<Problem>();
        for (ShardGroupImage group : image.openGroups()) {
            problems.addAll(new ClusterProblems(group, image.durability(), health).find());
        }
        problems.addAll(ClusterUploads.problems(image, health));
        return problems;
    }

    /**
     * Returns why a group has no working primary, or empty if it has one.
     *
     * @param status the group's status, or null if the group has not been probed yet
     */
    static Optional<ProblemCode> primaryProblemCode(@Nullable GroupStatus status) {
        return status == null
                ? Optional.of(ProblemCode.NOT_PROBED)
                : Optional.ofNullable(status.problem()).map(Problem::code);
    }

    private List<Problem> find() {
        checkPrimary();
        group.members().forEach(this::checkNode);
        group.members().forEach(this::checkConnectivity);
        if (durability.synchronous()) {
            group.replicas().forEach(this::checkInSync);
        }
        health.checksumStatus(group).ifPresent(this::checkChecksums);
        checkActiveMembers();
        return problems;
    }

    private void checkPrimary() {
        GroupStatus status = health.group(group.id()).orElse(null);
        if (status != null && status.hasPrimary()) return;
        String reason = status == null ? "not probed yet" : status.reason();
        add(
                primaryProblemCode(status).orElseThrow(),
                "shard group " + group.id() + " has no working primary: " + reason);
    }

    private void checkNode(MemberImage member) {
        NodeStatus node = health.node(member.uri()).orElse(null);
        if (node == null) return;
        if (!node.isHealthy()) {
            String detail = node.reason().isEmpty() ? "" : ": " + node.reason();
            add(ProblemCode.NODE_NOT_HEALTHY, member.uri() + " is " + node.state() + detail);
        }
        if (!node.fallbackReason().isEmpty()) {
            add(ProblemCode.HTTP_FALLBACK, member.uri() + ": " + node.fallbackReason());
        }
    }

    /**
     * Reports healthy members that cannot reach each other. {@link #checkNode} reports unhealthy
     * members.
     */
    private void checkConnectivity(MemberImage member) {
        NodeReport report =
                health.node(member.uri())
                        .filter(NodeStatus::isHealthy)
                        .map(NodeStatus::report)
                        .orElse(null);
        if (report == null) return;
        for (var peer : new TreeMap<>(report.unreachableMembers()).entrySet()) {
            if (health.node(peer.getKey()).filter(NodeStatus::isHealthy).isEmpty()) continue;
            add(
                    ProblemCode.PEER_UNREACHABLE,
                    member.uri()
                            + " cannot reach "
                            + peer.getKey()
                            + ", a member of its shard group: "
                            + peer.getValue()
                            + "; check that the members can reach each other's gRPC ports and"
                            + " accept each other's API keys");
        }
    }

    private void checkInSync(ReplicaImage replica) {
        String uri = replica.member().uri();
        if (replica.state() == ReplicaState.ACTIVE || health.hasChecksumMismatch(group, uri)) {
            return;
        }
        add(
                ProblemCode.REPLICA_OUT_OF_SYNC,
                "replica "
                        + uri
                        + " of shard group "
                        + group.id()
                        + " is "
                        + replica.state().text()
                        + ": it cannot be promoted automatically until it has caught up with its"
                        + " primary");
    }

    private void checkChecksums(ChecksumStatus checksums) {
        if (checksums.differingMembers().isEmpty()) return;
        add(
                ProblemCode.REPLICAS_DIVERGED,
                "shard group "
                        + group.id()
                        + ": rows differ between the primary and "
                        + String.join(", ", checksums.differingMembers())
                        + " ("
                        + checksums.collections()
                        + "); no majority shows which data is correct, so an operator must choose"
                        + " the member to rebuild");
    }

    private void checkActiveMembers() {
        int active = group.activeMembers().size();
        int minimum = durability.minActiveMembers();
        long unreachable = countUnreachable();
        if (active < minimum) {
            add(
                    ProblemCode.TOO_FEW_ACTIVE_MEMBERS,
                    "shard group "
                            + group.id()
                            + " rejects writes: it has "
                            + active
                            + " active members, min_active_members is "
                            + minimum);
        } else if (minimum > 1 && active - unreachable < minimum) {
            add(
                    ProblemCode.TOO_FEW_ACTIVE_MEMBERS,
                    "shard group "
                            + group.id()
                            + " rejects writes: "
                            + unreachable
                            + " of its "
                            + active
                            + " active members are unresponsive, min_active_members is "
                            + minimum);
        } else if (durability.synchronous() && active == 1 && !group.replicas().isEmpty()) {
            add(
                    ProblemCode.NO_ACTIVE_REPLICA,
                    "shard group "
                            + group.id()
                            + " has no active replica: recent writes are stored only on the"
                            + " primary");
        }
    }

    /**
     * Counts the in-sync members that neither this coordinator nor their primary can reach. They
     * stay in the in-sync set while {@code min_active_members} requires it.
     */
    private long countUnreachable() {
        NodeReport primary =
                health.node(group.primary().uri()).map(NodeStatus::report).orElse(null);
        return group.activeMembers().stream()
                .filter(member ->
                        health.node(member.uri()).filter(NodeStatus::isUnhealthy).isPresent())
                .filter(member ->
                        primary == null || primary.unreachableMembers().containsKey(member.uri()))
                .count();
    }

    private void add(ProblemCode code, String message) {
        problems.add(new Problem(code, message));
    }
}
