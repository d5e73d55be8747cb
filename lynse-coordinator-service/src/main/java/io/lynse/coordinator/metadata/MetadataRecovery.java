package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.shardclient.AllAtOnce;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.coordinator.shardclient.ProbeOutcome;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.View;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recreates the metadata from a coordinator's cache after all owners have lost their data. {@link RecoveryPolicy} decides whether that is safe. */
public final class MetadataRecovery {

    private static final Logger log = LoggerFactory.getLogger(MetadataRecovery.class);
    private static final Duration ASK = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** The recovery command, for use in messages. It takes the flags of the coordinator whose cache it uses. */
    public static final String COMMAND = "bin/lynse metadata recover --from-cache";

    /** The advice in messages about metadata that is older than the shard groups. */
    public static final String PUT_BACK = "the metadata owners were restored to an older state. Restore newer data directories, or recreate the metadata from the newest"
            + " coordinator cache with " + COMMAND;

    /** The advice in messages when a majority of the owners has lost its data. */
    public static final String AFTER_LOST_MAJORITY = "Too few owners have the metadata to form a quorum: restore a lost data directory, or stop the coordinators and recreate the metadata"
            + " from the newest coordinator cache with " + COMMAND + ", which lists any unmet preconditions";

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
    public MetadataRecovery(ClusterConfig cluster, List<NodeAddress> wanted, byte[] proposer, Function<NodeAddress, ShardClient> clients) {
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
     * @throws ConfigException with all reasons if recovery is unsafe; or if it did not complete, in which case running it again resumes
     */
    public void recover(ClusterImage cached, Deadline deadline) {
        RecoveryPolicy.Plan plan = RecoveryPolicy.decide(cached, wanted, ask(cached));
        if (!plan.problems().isEmpty()) {
            throw new ConfigException("cannot recover the metadata of cluster " + cached.clusterId() + ": " + String.join("; ", plan.problems()));
        }
        ClusterImage begin = cached.recovered();
        String failure = "no owner accepted the metadata";
        var id = new OwnerClient.ProposalId(proposer, 1);
        try {
            for (NodeAddress node : plan.joining()) owner(node).join(plan.group(), plan.owners(), deadline.atMost(ASK));
        } catch (LynseException failed) {
            throw new ConfigException("failed to initialize the new metadata owners: " + failed.error().message() + "; run this command again");
        }
        while (!deadline.passed()) {
            for (NodeAddress node : wanted) {
                try {
                    owner(node).form(id, begin, deadline.atMost(ASK));
                    log.atWarn().addKeyValue("action", "metadata_recover").addKeyValue("cluster", cached.clusterId()).addKeyValue("owners", wanted)
                            .addKeyValue("from_meta_epoch", cached.metaEpoch()).addKeyValue("meta_epoch", begin.metaEpoch()).log("audit");
                    return;
                } catch (LynseException again) {
                    failure = again.error().message();
                }
            }
            pause();
        }
        throw new ConfigException("the new metadata owners did not commit the metadata in time: " + failure + "; run this command again");
    }

    private OwnerClient owner(NodeAddress node) {
        return clients.apply(node).owner();
    }

    /** Queries all nodes in parallel, so that a hung node does not delay the others. */
    private Map<NodeAddress, RecoveryPolicy.Word> ask(ClusterImage cached) {
        var groups = new LinkedHashMap<NodeAddress, ShardGroupImage>();
        for (ShardGroupImage group : cached.groups().values()) {
            for (MemberImage member : group.members()) groups.put(NodeAddress.parse(member.uri()), group);
        }
        Set<NodeAddress> all = new LinkedHashSet<>(wanted);
        all.addAll(cluster.nodes());
        all.addAll(groups.keySet());
        return AllAtOnce.ask(all, node -> ask(node, cached, groups.get(node)));
    }

    /**
     * Queries one node.
     *
     * @param group the node's shard group, or null if it is not a member of any
     */
    private RecoveryPolicy.Word ask(NodeAddress node, ClusterImage cached, @Nullable ShardGroupImage group) {
        if (clients.apply(node).probe(Deadline.after(ASK)) instanceof ProbeOutcome.Refused(_, String reason)) return new RecoveryPolicy.Word(null, null, reason);
        OwnerState owner = describe(node, Deadline.after(ASK));
        // The probe carries the cached assignment, which the node has already seen, so it changes nothing.
        RecoveryPolicy.Member member = group != null
                        && clients.apply(node).probe(new View(cached, group, "", List.of()), Deadline.after(ASK)) instanceof ProbeOutcome.Answered(var report)
                ? new RecoveryPolicy.Member(report.seenEpoch(), report.largestCollectionId())
                : null;
        return new RecoveryPolicy.Word(owner, member);
    }

    /** Queries a node's owner state, and returns null if it does not respond. Retries, because a gRPC channel reports an earlier failure once more before it reconnects. */
    private @Nullable OwnerState describe(NodeAddress node, Deadline deadline) {
        while (true) {
            try {
                return owner(node).describe(deadline);
            } catch (LynseException silent) {
                if (deadline.passed()) return null;
            }
            pause();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ConfigException("interrupted during metadata recovery");
        }
    }
}
