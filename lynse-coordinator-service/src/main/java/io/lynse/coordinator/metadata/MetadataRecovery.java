package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.request.Deadline;
import io.lynse.net.Retries;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Recreates the metadata from a coordinator's cache after all owners have lost their data. {@link
 * RecoveryPolicy} decides whether that is safe.
 */
public final class MetadataRecovery {

    private static final Logger log = LoggerFactory.getLogger(MetadataRecovery.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration BACKOFF = Duration.ofMillis(200);

    /**
     * The recovery command, for use in messages. It takes the flags of the coordinator whose cache
     * it uses.
     */
    public static final String COMMAND = "bin/lynse metadata recover --from-cache";

    private final ClusterConfig cluster;
    private final List<NodeAddress> wanted;
    private final byte[] proposer;
    private final Function<NodeAddress, ShardClient> clients;

    /**
     * Prepares a recovery.
     *
     * @param wanted the new metadata owners
     * @param proposer 16 random bytes that identify this process
     */
    public MetadataRecovery(
            ClusterConfig cluster,
            List<NodeAddress> wanted,
            byte[] proposer,
            Function<NodeAddress, ShardClient> clients) {
        this.cluster = cluster;
        this.wanted = List.copyOf(wanted);
        this.proposer = proposer.clone();
        this.clients = clients;
    }

    /**
     * Performs the recovery.
     *
     * @param cached the image from the coordinator's cache
     * @param deadline the deadline for the new owners to commit the image
     * @throws ConfigException with all reasons if recovery is unsafe; or if it did not complete, in
     *     which case running it again resumes
     */
    public void recover(ClusterImage cached, Deadline deadline) {
        // One cache can predate a replica move, and would then lack the members with current data.
        if (cached.topology() != null) {
            throw new ConfigException(
                    "cannot recover the metadata of cluster "
                            + cached.clusterId()
                            + ": --from-cache does not apply to a cluster of equal nodes. Start the"
                            + " surviving nodes with their original data directories, not a backup,"
                            + " and run 'lynse metadata recover --config FILE' with the YAML file"
                            + " of one of them");
        }
        RecoveryPolicy.Plan plan = RecoveryPolicy.decide(cached, wanted, query(cached));
        if (!plan.problems().isEmpty()) {
            throw new ConfigException(
                    "cannot recover the metadata of cluster "
                            + cached.clusterId()
                            + ": "
                            + String.join("; ", plan.problems()));
        }
        ClusterImage initialImage = cached.recovered();
        String failure = "no owner accepted the metadata";
        var id = new OwnerClient.ProposalId(proposer, 1);
        try {
            for (NodeAddress node : plan.joining()) {
                owner(node).join(plan.group(), plan.owners(), deadline.atMost(CALL_TIMEOUT));
            }
        } catch (LynseException failed) {
            throw new ConfigException(
                    "failed to initialize the new metadata owners: "
                            + failed.error().message()
                            + "; run this command again");
        }
        while (!deadline.passed()) {
            for (NodeAddress node : wanted) {
                try {
                    owner(node).form(id, initialImage, deadline.atMost(CALL_TIMEOUT));
                    log.atWarn()
                            .addKeyValue("action", "metadata_recover")
                            .addKeyValue("cluster", cached.clusterId())
                            .addKeyValue("owners", wanted)
                            .addKeyValue("from_meta_epoch", cached.metaEpoch())
                            .addKeyValue("meta_epoch", initialImage.metaEpoch())
                            .log("audit");
                    return;
                } catch (LynseException retryable) {
                    failure = retryable.error().message();
                }
            }
            backOff();
        }
        throw new ConfigException(
                "the new metadata owners did not commit the metadata in time: "
                        + failure
                        + "; run this command again");
    }

    private OwnerClient owner(NodeAddress node) {
        return clients.apply(node).owner();
    }

    /** Queries all nodes in parallel, so that a hung node does not delay the others. */
    private Map<NodeAddress, RecoveryPolicy.NodeResponse> query(ClusterImage cached) {
        var groups = new LinkedHashMap<NodeAddress, ShardGroupImage>();
        for (ShardGroupImage group : cached.groups().values()) {
            for (MemberImage member : group.members()) {
                groups.put(NodeAddress.parse(member.uri()), group);
            }
        }
        Set<NodeAddress> all = new LinkedHashSet<>(wanted);
        all.addAll(cluster.nodes());
        all.addAll(groups.keySet());
        return FanOut.callAll(all, node -> query(node, cached, groups.get(node)));
    }

    /**
     * Queries one node.
     *
     * @param group the node's shard group, or null if it is not a member of any
     */
    private RecoveryPolicy.NodeResponse query(
            NodeAddress node, ClusterImage cached, @Nullable ShardGroupImage group) {
        if (clients.apply(node).probe(Deadline.after(CALL_TIMEOUT))
                instanceof ProbeOutcome.Rejected(_, String reason)) {
            return new RecoveryPolicy.NodeResponse(null, null, reason);
        }
        OwnerState owner = describe(node, Deadline.after(CALL_TIMEOUT));
        // The probe carries the cached assignment, which the node has already seen, so it changes
        // nothing.
        RecoveryPolicy.Member member =
                group != null
                                && clients.apply(node)
                                                .probe(
                                                        new GroupAssignment(
                                                                cached, group, "", List.of()),
                                                        Deadline.after(CALL_TIMEOUT))
                                        instanceof ProbeOutcome.Responded(var report)
                        ? new RecoveryPolicy.Member(
                                report.seenEpoch(), report.largestCollectionId())
                        : null;
        return new RecoveryPolicy.NodeResponse(owner, member);
    }

    /**
     * Queries a node's owner state, and returns null if it does not respond. Retries, because a
     * gRPC channel reports an earlier failure once more before it reconnects.
     */
    private @Nullable OwnerState describe(NodeAddress node, Deadline deadline) {
        while (true) {
            try {
                return owner(node).describe(deadline);
            } catch (LynseException unreachable) {
                if (deadline.passed()) return null;
            }
            backOff();
        }
    }

    private static void backOff() {
        if (!Retries.backOff(BACKOFF)) {
            throw new ConfigException("interrupted during metadata recovery");
        }
    }
}
