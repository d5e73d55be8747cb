package io.lynse.coordinator.app.status;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.MemberLag;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.metadata.StateDocument;
import io.lynse.coordinator.shardclient.control.ChecksumStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the {@code /cluster_info} response: the metadata, the current status of each group and
 * node, and the reasons why the cluster is degraded.
 */
final class ClusterInfo {

    private ClusterInfo() {}

    /**
     * Adds the status to the image's document, and returns that document.
     *
     * @param metadataProblems current problems with the metadata owners
     */
    static Map<String, @Nullable Object> of(
            Map<String, @Nullable Object> document,
            ClusterImage image,
            ClusterHealth health,
            List<Problem> metadataProblems) {
        var groups = new ArrayList<Map<String, @Nullable Object>>();
        for (ShardGroupImage group : image.groups().values()) {
            groups.add(group(group, image.durability(), health));
        }
        document.put("shard_groups", groups);
        List<Problem> reasons = new ArrayList<>(ClusterProblems.of(image, health));
        reasons.addAll(metadataProblems);
        document.put("degraded", !reasons.isEmpty());
        putProblems(document, reasons);
        return document;
    }

    /** Adds two lists of the same length and order: the messages and the codes. */
    static void putProblems(Map<String, @Nullable Object> document, List<Problem> problems) {
        document.put("degraded_reasons", problems.stream().map(Problem::message).toList());
        document.put(
                "degraded_codes",
                problems.stream().map(problem -> problem.code().toString()).toList());
    }

    private static Map<String, @Nullable Object> group(
            ShardGroupImage group, Durability durability, ClusterHealth health) {
        var out = new TreeMap<String, @Nullable Object>(StateDocument.group(group, durability));
        var status = health.group(group.id());
        out.put("leads", status.map(GroupStatus::hasPrimary).orElse(false));
        out.put("reason", status.map(GroupStatus::reason).orElse("not probed yet"));
        out.put(
                "reason_code",
                ClusterProblems.primaryProblemCode(status.orElse(null))
                        .map(ProblemCode::toString)
                        .orElse(""));
        out.put("rows", health.checksumStatus(group).map(ClusterInfo::checksumStatus).orElse(null));
        out.put(
                "nodes",
                group.members().stream().map(member -> node(group, member, health)).toList());
        return out;
    }

    private static Map<String, Object> checksumStatus(ChecksumStatus checksums) {
        return Map.of(
                "agreed_lsn",
                checksums.agreedLsn().value(),
                "differing_lsn",
                checksums.differingLsn().value(),
                "differing",
                checksums.differingMembers(),
                "where",
                checksums.collections());
    }

    private static Map<String, @Nullable Object> node(
            ShardGroupImage group, MemberImage member, ClusterHealth health) {
        var out = new TreeMap<String, @Nullable Object>();
        out.put("uri", member.uri());
        out.put("node_id", member.nodeId() == null ? null : member.nodeId().value());
        NodeStatus status = health.node(member.uri()).orElse(null);
        out.put("state", (status == null ? NodeState.UNKNOWN : status.state()).toString());
        if (status == null) return out;
        out.put("reason", status.reason());
        out.put("breaker", status.breakerOpen() ? "open" : "closed");
        MemberLag lag = health.replicationLag(group.id(), member).orElse(null);
        out.put("lag", lag == null ? null : lag.entries());
        out.put("lag_seconds", lag == null ? null : lag.time().toMillis() / 1000.0);
        NodeReport report = status.report();
        Transport transport = status.transport();
        out.put("transport", transport == null ? null : transport.toString());
        if (report == null) return out;
        out.put("answers_as", report.nodeId().value());
        out.put("role", report.role().text());
        out.put("release", report.release());
        out.put("seen_epoch", report.seenEpoch().value());
        out.put("last_lsn", report.lastLsn().value());
        out.put("committed_lsn", report.committedLsn().value());
        out.put("copy", report.integrity().text());
        out.put("unreached", new TreeMap<>(report.unreachableMembers()));
        out.put("stale_calls", report.staleCalls());
        RebuildProgress rebuild = report.rebuild();
        out.put(
                "catch_up",
                rebuild == null
                        ? null
                        : Map.of(
                                "phase",
                                rebuild.phase(),
                                "bytes_done",
                                rebuild.bytesDone(),
                                "bytes_total",
                                rebuild.bytesTotal(),
                                "trouble",
                                rebuild.problem()));
        return out;
    }
}
