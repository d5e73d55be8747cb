package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Epoch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the metadata may be recreated from a coordinator's cache. All of these must hold:
 *
 * <ul>
 * <li>No node can still have the metadata.
 * <li>The cache includes every promotion. Otherwise it would name a primary that lacks acknowledged writes.
 * <li>The cache includes every stored collection. Otherwise such a collection would be treated as dropped.
 * </ul>
 */
final class RecoveryPolicy {

    private RecoveryPolicy() {}

    /**
     * The response of one node.
     *
     * @param owner its owner state, or null if it did not respond
     * @param member its member state, or null if it did not respond as a member of a shard group
     * @param refusal why it rejected this coordinator, or null if it did not
     */
    record Word(@Nullable OwnerState owner, @Nullable Member member, @Nullable String refusal) {
        Word(@Nullable OwnerState owner, @Nullable Member member) {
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
     * @param group the id of the Raft group to form. It is the same for every attempt with this cache and these nodes. A later recovery gets a different id, because each recovery increases the meta epoch.
     * @param joining the owners that have not joined the group yet
     */
    record Plan(List<String> problems, UUID group, List<OwnerState.Owner> owners, List<NodeAddress> joining) {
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
     * @param words the response of every node in the configuration or the cache
     */
    static Plan decide(ClusterImage cached, List<NodeAddress> wanted, Map<NodeAddress, Word> words) {
        var problems = new ArrayList<String>();
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress address : wanted) {
            Word word = words.get(address);
            if (word != null && word.owner() != null) owners.add(new OwnerState.Owner(word.owner().node(), address.grpcAddress()));
        }
        String ids = cached.clusterId() + " " + cached.metaEpoch() + owners.stream().map(owner -> owner.node().value()).sorted().collect(Collectors.joining(" ", " ", ""));
        UUID group = UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8));
        var answered = new HashMap<String, OwnerState>();
        words.forEach((address, word) -> {
            if (word.owner() != null) answered.put(address.grpcAddress(), word.owner());
        });
        var joining = new ArrayList<NodeAddress>();
        words.forEach((address, word) -> {
            OwnerState state = word.owner() == null ? null : word.owner().besides(answered);
            if (word.refusal() != null) {
                problems.add(address + ": " + word.refusal());
            } else if (state == null) {
                problems.add(address + " did not respond and may still store the metadata. Start it or, if its machine is permanently lost, start an empty node at this address");
            } else if (state.group() == null) {
                if (wanted.contains(address)) joining.add(address);
            } else if (!state.group().equals(group)) {
                problems.add(address + " still stores the metadata of " + (state.clusterId() == null ? "an unknown cluster" : "cluster " + state.clusterId())
                        + ": start a majority of that cluster's owners; or, if they are permanently lost or were restored to an older state, stop this node, move the"
                        + " metadata directory out of its --data-dir, and start it again");
            } else if (state.clusterId() != null) {
                problems.add(address + " already stores the metadata that was recovered from this cache: recovery is complete, so start the coordinator");
            }
        });
        for (ShardGroupImage shards : cached.groups().values()) {
            for (MemberImage member : shards.members()) {
                Word word = words.get(NodeAddress.parse(member.uri()));
                Member said = word == null ? null : word.member();
                if (said == null) {
                    problems.add(member.uri() + " did not report its state in shard group " + shards.id());
                    continue;
                }
                if (said.seen().value() > shards.epoch().value()) {
                    problems.add(member.uri() + " has seen epoch " + said.seen() + " of shard group " + shards.id() + ", but the cache has epoch " + shards.epoch()
                            + ": the cache predates a promotion. Use the cache of another coordinator");
                }
                if (said.largestCollectionId() >= cached.nextCollectionId()) {
                    problems.add(member.uri() + " has collection " + said.largestCollectionId() + ", which is not in the cache: the cache predates that"
                            + " collection. Use the cache of another coordinator");
                }
            }
        }
        return new Plan(problems, group, owners, joining);
    }
}
