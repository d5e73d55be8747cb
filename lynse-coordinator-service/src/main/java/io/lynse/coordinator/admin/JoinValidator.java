package io.lynse.coordinator.admin;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.time.Duration;

/** Checks that a node can join a shard group, before the metadata is changed. */
final class JoinValidator {

    /** Generous, so that a busy machine does not fail the operator's command. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    private final ShardClients shards;

    JoinValidator(ShardClients shards) {
        this.shards = shards;
    }

    /**
     * Validates one node.
     *
     * @param field the request field that names the node
     * @param group the group to join; a former member of this group may keep its data
     * @throws LynseException InvalidArgument if the node does not respond; Conflict if it belongs
     *     elsewhere, has standalone data or runs too old a release
     */
    void validate(
            String field,
            NodeAddress node,
            ShardGroupId group,
            ClusterImage image,
            Deadline deadline) {
        GroupLookup.requireManualPlacement(image, field, node);
        boolean isMember =
                image.groups().values().stream()
                        .flatMap(known -> known.members().stream())
                        .map(MemberImage::uri)
                        .anyMatch(node.uri()::equals);
        if (isMember) return; // the metadata checks which group it belongs to
        boolean secure =
                image.groups().values().stream()
                        .flatMap(known -> known.members().stream())
                        .anyMatch(member -> NodeAddress.parse(member.uri()).secure());
        if (node.secure() != secure) {
            throw invalid(
                    field,
                    node
                            + " cannot be used: all node addresses in this cluster begin with "
                            + (secure ? "https://" : "http://"));
        }
        switch (shards.at(node.uri()).probe(deadline.atMost(PROBE_TIMEOUT))) {
            case ProbeOutcome.Responded(NodeReport report) -> validate(node, report, group, image);
            case ProbeOutcome.Rejected(_, String reason) ->
                    throw invalid(field, node + " cannot be used: " + reason);
            case ProbeOutcome.NoResponse(String reason, _) ->
                    throw invalid(field, node + " does not respond: " + reason);
        }
    }

    private static void validate(
            NodeAddress node, NodeReport report, ShardGroupId group, ClusterImage image) {
        image.groups().values().stream()
                .flatMap(known -> known.members().stream())
                .filter(member -> member.is(report.nodeId()))
                .findFirst()
                .ifPresent(original -> {
                    throw GroupLookup.conflict(
                            node
                                    + " is running on a copy of the data directory of "
                                    + original.uri()
                                    + ": restart it with --adopt-copy or, if that member"
                                    + " has moved here, use bin/lynse cluster move");
                });
        if (report.clusterId().isEmpty()) {
            if (!report.lastLsn().equals(Lsn.NONE)) {
                throw GroupLookup.conflict(
                        node
                                + " has data from running standalone: copy the data into the"
                                + " cluster with `bin/lynse cluster adopt "
                                + node
                                + "`, then restart the node with a new, empty data directory, and"
                                + " keep the old one");
            }
        } else if (!report.clusterId().equals(image.clusterId())) {
            throw GroupLookup.conflict(
                    node
                            + " belongs to cluster "
                            + report.clusterId()
                            + ": a new member must start with a new, empty data directory. Keep the"
                            + " present directory, which may hold the last copy of its data");
        } else if (!report.group().equals(group.value())) {
            throw GroupLookup.conflict(
                    node
                            + " belongs to shard group "
                            + report.group()
                            + " of this cluster: to join another group, it must start with a new,"
                            + " empty data directory. Keep the present directory until its group is"
                            + " healthy");
        }
        if (report.formatLevel() < image.formatLevel()) {
            throw GroupLookup.conflict(
                    node
                            + " cannot read the formats of this cluster: upgrade it to release "
                            + FormatLevel.oldestRelease(image.formatLevel())
                            + " or later");
        }
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, field + ": " + reason));
    }
}
