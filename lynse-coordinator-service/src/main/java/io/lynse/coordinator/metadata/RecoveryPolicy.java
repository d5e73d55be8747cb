package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides whether the metadata may be recreated from a coordinator's cache. All of these must hold:
 *
 * <ul>
 *   <li>No node can still have the metadata.
 *   <li>The cache includes every promotion. Otherwise it would name a primary that lacks
 *       acknowledged writes.
 *   <li>The cache includes every stored collection. Otherwise such a collection would be treated as
 *       dropped.
 * </ul>
 */
final class RecoveryPolicy {

    private RecoveryPolicy() {}

    /**
     * The response of one node.
     *
     * @param owner its owner state, or null if it did not respond
     * @param member its member state, or null if it did not respond as a member of a shard group
     * @param rejection why it rejected this coordinator, or null if it did not
     */
    record NodeResponse(
            @Nullable OwnerState owner, @Nullable Member member, @Nullable String rejection) {
        NodeResponse(@Nullable OwnerState owner, @Nullable Member member) {
            this(owner, member, null);
        }
    }

    /**
     * The state of a shard group member.
     *
     * @param seen the highest epoch that it has seen
     * @param largestCollectionId the highest collection id that it stores, or 0 if it has none
     */
    record Member(Epoch seen, long largestCollectionId) {}

    /**
     * The recovery plan.
     *
     * @param problems the reasons not to recover; empty if recovery may proceed
     * @param group the id of the Raft group to form. It is the same for every attempt with this
     *     cache and these nodes. A later recovery gets a different id, because each recovery
     *     increases the meta epoch.
     * @param joining the owners that have not joined the group yet
     */
    record Plan(
            List<String> problems,
            UUID group,
            List<OwnerState.Owner> owners,
            List<NodeAddress> joining) {
        Plan {
            problems = List.copyOf(problems);
            owners = List.copyOf(owners);
            joining = List.copyOf(joining);
        }
    }

    /**
     * Makes the plan.
     *
     * @param wanted the new metadata owners
     * @param responses the response of every node in the configuration or the cache
     */
    static Plan decide(
            ClusterImage cached,
            List<NodeAddress> wanted,
            Map<NodeAddress, NodeResponse> responses) {
        var problems = new ArrayList<String>();
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress address : wanted) {
            NodeResponse response = responses.get(address);
            if (response != null && response.owner() != null) {
                owners.add(new OwnerState.Owner(response.owner().node(), address.grpcAddress()));
            }
        }
        String ids =
                cached.clusterId()
                        + " "
                        + cached.metaEpoch()
                        + owners.stream()
                                .map(owner -> owner.node().value())
                                .sorted()
                                .collect(Collectors.joining(" ", " ", ""));
        UUID group = UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8));
        var byAddress = new HashMap<String, OwnerState>();
        responses.forEach((address, response) -> {
            if (response.owner() != null) {
                byAddress.put(address.grpcAddress(), response.owner());
            }
        });
        var joining = new ArrayList<NodeAddress>();
        responses.forEach((address, response) -> {
            OwnerState state =
                    response.owner() == null ? null : response.owner().withoutLeftovers(byAddress);
            if (response.rejection() != null) {
                problems.add(address + ": " + response.rejection());
            } else if (state == null) {
                problems.add(
                        address
                                + " did not respond and may still store the metadata. Start"
                                + " it or, if its machine is permanently lost, start an"
                                + " empty node at this address");
            } else if (state.group() == null) {
                if (wanted.contains(address)) joining.add(address);
            } else if (!state.group().equals(group)) {
                problems.add(
                        address
                                + " still stores the metadata of "
                                + (state.clusterId() == null
                                        ? "an unknown cluster"
                                        : "cluster " + state.clusterId())
                                + ": start a majority of that cluster's owners; or, if they"
                                + " are permanently lost or were restored to an older"
                                + " state, stop this node, move the metadata directory out"
                                + " of its --data-dir, and start it again");
            } else if (state.clusterId() != null) {
                problems.add(
                        address
                                + " already stores the metadata that was recovered from"
                                + " this cache: recovery is complete, so start the"
                                + " coordinator");
            }
        });
        for (ShardGroupImage shardGroup : cached.groups().values()) {
            for (MemberImage member : shardGroup.members()) {
                NodeResponse response = responses.get(NodeAddress.parse(member.uri()));
                Member memberState = response == null ? null : response.member();
                if (memberState == null) {
                    problems.add(
                            member.uri()
                                    + " did not report its state in shard group "
                                    + shardGroup.id());
                    continue;
                }
                if (memberState.seen().value() > shardGroup.epoch().value()) {
                    problems.add(
                            member.uri()
                                    + " has seen epoch "
                                    + memberState.seen()
                                    + " of shard group "
                                    + shardGroup.id()
                                    + ", but the cache has epoch "
                                    + shardGroup.epoch()
                                    + ": the cache predates a promotion. Use the cache of another"
                                    + " coordinator");
                }
                if (memberState.largestCollectionId() >= cached.nextCollectionId()) {
                    problems.add(
                            member.uri()
                                    + " has collection "
                                    + memberState.largestCollectionId()
                                    + ", which is not in the cache: the cache predates that"
                                    + " collection. Use the cache of another coordinator");
                }
            }
        }
        return new Plan(problems, group, owners, joining);
    }
}
