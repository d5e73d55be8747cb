package io.lynse.coordinator.admin;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Role;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

/** Lookup and probe helpers for operator commands. */
final class GroupLookup {

    private GroupLookup() {}

    /**
     * Returns the group from a confirmed image.
     *
     * @throws LynseException NotFound; Unavailable if the image cannot be confirmed
     */
    static ShardGroupImage requireGroup(
            MetadataAuthority authority, ShardGroupId id, Deadline deadline) {
        ShardGroupImage group = authority.confirmedImage(deadline).groups().get(id);
        if (group == null) {
            throw new LynseException(new LynseError.NotFound("shard group", id.value()));
        }
        return group;
    }

    /**
     * Returns the member at an address.
     *
     * @throws LynseException InvalidArgument for {@code field} if no member has the address
     */
    static MemberImage requireMember(ShardGroupImage group, String field, NodeAddress node) {
        return group.members().stream()
                .filter(member -> member.uri().equals(node.uri()))
                .findFirst()
                .orElseThrow(() ->
                        new LynseException(
                                LynseError.invalid(
                                        field,
                                        field
                                                + ": "
                                                + node
                                                + " is not a member of shard group "
                                                + group.id()
                                                + "; its members are "
                                                + String.join(
                                                        ", ",
                                                        group.members().stream()
                                                                .map(MemberImage::uri)
                                                                .toList()))));
    }

    /**
     * Checks that an operator may put a member at this address.
     *
     * @throws LynseException Conflict if the cluster places its members automatically;
     *     InvalidArgument for {@code field} if the address is hosted
     */
    static void requireManualPlacement(ClusterImage image, String field, NodeAddress node) {
        if (image.topology() != null) {
            throw conflict(
                    "this cluster places its replicas automatically: start another node to add"
                            + " capacity, or run `lynse cluster drain NODE` to move replicas off a"
                            + " node");
        }
        if (node.isHosted()) {
            throw new LynseException(
                    LynseError.invalid(
                            field,
                            field
                                    + ": "
                                    + node
                                    + " is not the address of a shard node: "
                                    + NodeAddress.EXPECTED));
        }
    }

    /**
     * Probes a member and returns whether the expected node responds. The metadata is not enough,
     * because a dead replica stays in the in-sync set until the next write.
     */
    static boolean responds(ShardClients shards, MemberImage member, Deadline deadline) {
        return shards.at(member.uri()).probe(deadline)
                        instanceof ProbeOutcome.Responded(NodeReport report)
                && member.is(report.nodeId());
    }

    /**
     * Returns whether a probe shows that the group's primary is serving in the current epoch.
     *
     * @param primary the outcome of a probe of the primary's address
     */
    static boolean isServingPrimary(ShardGroupImage group, ProbeOutcome primary) {
        return primary instanceof ProbeOutcome.Responded(NodeReport report)
                && group.primary().is(report.nodeId())
                && report.canServeAsPrimary()
                && report.role() == Role.PRIMARY
                && report.seenEpoch().equals(group.epoch());
    }

    static LynseException conflict(String reason) {
        return new LynseException(new LynseError.Conflict(reason));
    }
}
