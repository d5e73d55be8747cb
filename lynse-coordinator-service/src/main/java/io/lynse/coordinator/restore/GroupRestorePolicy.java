package io.lynse.coordinator.restore;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a shard group may be restored from the object store, and on which member.
 *
 * <p>Only an empty member receives the checkpoint. Its promotion makes every other member stale,
 * and replication then rebuilds them. A member with intact data therefore forbids the restore. A
 * member that may have data, because it is unreachable or corrupt, needs the operator's consent. So
 * does a checkpoint that may predate a resharding.
 */
final class GroupRestorePolicy {
    private GroupRestorePolicy() {}

    /**
     * The node that responds at a member's address and belongs to the group, or has joined none.
     *
     * @param hasLed whether the node has ever been a primary
     */
    record MemberData(
            NodeId node, Lsn lastLsn, DataIntegrity integrity, boolean hasLed, boolean serving) {
        boolean isEmpty() {
            return integrity == DataIntegrity.INTACT && lastLsn.equals(Lsn.NONE);
        }
    }

    sealed interface RestoreStep {
        /** Install the checkpoint on this member, and then promote it. */
        record Fill(MemberImage member) implements RestoreStep {}

        /** An empty node responds, but the metadata does not list its id yet. */
        record AwaitBinding() implements RestoreStep {}

        /** No empty member responds. */
        record NoEmptyMember() implements RestoreStep {}

        record Forbidden(String reason) implements RestoreStep {}
    }

    /**
     * Makes the decision.
     *
     * @param members the responses by member address
     * @param checkpoint the LSN of the checkpoint
     * @param reshardingLoss the old rows that the checkpoint may lack, or null if there are none
     * @param current the address that an earlier step chose, or null
     */
    static RestoreStep decide(
            ShardGroupImage group,
            Map<String, MemberData> members,
            Lsn checkpoint,
            @Nullable String reshardingLoss,
            boolean lossAccepted,
            @Nullable String current) {
        var installed = new ArrayList<MemberImage>();
        var empty = new ArrayList<MemberImage>();
        var atRisk = new ArrayList<String>();
        for (MemberImage member : group.members()) {
            MemberData data = members.get(member.uri());
            if (data == null) {
                if (member.bound()) atRisk.add(member.uri() + " does not respond as a member");
            } else if (data.serving()) {
                return new RestoreStep.Forbidden(
                        member.uri()
                                + " is the working primary of shard group "
                                + group.id()
                                + "; there is nothing to restore");
            } else if (data.isEmpty()) {
                empty.add(new MemberImage(member.uri(), data.node()));
            } else if (data.integrity() != DataIntegrity.INTACT) {
                atRisk.add("the data of " + member.uri() + " is " + data.integrity().text());
            } else if (data.lastLsn().equals(checkpoint) && !data.hasLed()) {
                // An interrupted restore. The member itself verifies that it has this checkpoint.
                installed.add(new MemberImage(member.uri(), data.node()));
            } else {
                return new RestoreStep.Forbidden(
                        member.uri()
                                + " has data up to LSN "
                                + data.lastLsn()
                                + ", and the checkpoint in the object store ends at LSN "
                                + checkpoint
                                + ". Wait for the failover, or use force-promote. To use the"
                                + " checkpoint instead, move that member's data directory away");
            }
        }
        var losses = new ArrayList<String>();
        if (!atRisk.isEmpty()) {
            losses.add(
                    String.join(", ", atRisk)
                            + ". Such a member may have writes that the object store lacks, and a"
                            + " restore discards them. Bring the member back if you can");
        }
        if (reshardingLoss != null) losses.add(reshardingLoss);
        // No member of a group that awaits its first restore has accepted a write.
        if (!losses.isEmpty() && !lossAccepted && !group.awaitsRestore()) {
            return new RestoreStep.Forbidden(
                    String.join(". ", losses)
                            + ". To proceed, add --accept-data-loss (accept_data_loss)");
        }
        List<MemberImage> candidates = installed.isEmpty() ? empty : installed;
        if (candidates.isEmpty()) return new RestoreStep.NoEmptyMember();
        // The first image of a restored cluster spreads the primaries evenly, so they are kept.
        return candidates.stream()
                .filter(each -> group.members().contains(each) || hasPrimaryAddress(group, each))
                .max(
                        Comparator.comparing((MemberImage each) -> each.uri().equals(current))
                                .thenComparing(each ->
                                        hasPrimaryAddress(group, each) == group.awaitsRestore())
                                .thenComparing(MemberImage::uri))
                .<RestoreStep>map(RestoreStep.Fill::new)
                .orElse(new RestoreStep.AwaitBinding());
    }

    private static boolean hasPrimaryAddress(ShardGroupImage group, MemberImage member) {
        return group.primary().uri().equals(member.uri());
    }
}
