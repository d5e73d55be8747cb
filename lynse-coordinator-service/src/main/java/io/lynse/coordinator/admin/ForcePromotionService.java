package io.lynse.coordinator.admin;

import io.lynse.coordinator.failover.ForcePromotionPolicy;
import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.failover.ReshardingLoss;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;

/**
 * Implements {@code force-promote}: promotes a member that may lack acknowledged writes, when no
 * safe promotion is possible.
 */
public final class ForcePromotionService {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** How long to keep notifying the members before reporting the unconfirmed ones. */
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration BACKOFF = Duration.ofMillis(100);

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final ShardClients shards;
    private final PromotionStats promotions;
    private final String coordinatorUri;

    public ForcePromotionService(
            MetadataAuthority authority,
            LeaderCommands commands,
            ShardClients shards,
            PromotionStats promotions,
            String coordinatorUri) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.promotions = promotions;
        this.coordinatorUri = coordinatorUri;
    }

    /**
     * Performs the promotion.
     *
     * @param lossAccepted whether the operator accepts data loss; if false, nothing changes and the
     *     error describes the possible loss
     * @return the promotion, with the members that have not confirmed it
     * @throws LynseException NotFound; InvalidArgument for {@code to} or {@code accept_data_loss};
     *     Conflict if the group has a working primary or {@link ForcePromotionPolicy} rejects the
     *     member
     */
    public ForcedPromotion run(
            ShardGroupId id, NodeAddress to, boolean lossAccepted, Deadline deadline) {
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        MemberImage candidate = GroupLookup.requireMember(group, "to", to);
        if (GroupLookup.isServingPrimary(group, probe(group.primary(), deadline))) {
            throw GroupLookup.conflict(
                    group.primary()
                            + " is the working primary of shard group "
                            + id
                            + ": use switchover, which loses no data");
        }
        NodeReport report = requireEligible(group, candidate, deadline);
        if (!lossAccepted) {
            throw new LynseException(
                    LynseError.invalid("accept_data_loss", describeLoss(group, candidate, report)));
        }
        ShardGroupImage after =
                commands.propose(
                                new Command.ForcePromote(
                                        id, candidate, group.epoch(), report.seenEpoch()),
                                deadline)
                        .image()
                        .group(id);
        promotions.recordPromotion(after, PromotionCause.FORCED);
        return notifyMembers(ForcedPromotion.of(after), deadline.atMost(NOTIFY_TIMEOUT));
    }

    private ProbeOutcome probe(MemberImage member, Deadline deadline) {
        return shards.at(member.uri()).probe(deadline.atMost(PROBE_TIMEOUT));
    }

    private NodeReport requireEligible(
            ShardGroupImage group, MemberImage candidate, Deadline deadline) {
        if (!(probe(candidate, deadline) instanceof ProbeOutcome.Responded(NodeReport report))) {
            throw new LynseException(
                    LynseError.invalid("to", "to: " + candidate + " does not respond"));
        }
        if (!candidate.is(report.nodeId())) {
            throw GroupLookup.conflict(
                    "node "
                            + report.nodeId()
                            + " responds at the address of "
                            + candidate
                            + ", but is not that member");
        }
        if (report.integrity() == DataIntegrity.INTACT) return report;
        var integrityByMember = new HashMap<MemberImage, DataIntegrity>();
        for (MemberImage member : group.members()) {
            if (!member.equals(candidate)
                    && probe(member, deadline)
                            instanceof ProbeOutcome.Responded(NodeReport memberReport)
                    && member.is(memberReport.nodeId())) {
                integrityByMember.put(member, memberReport.integrity());
            }
        }
        integrityByMember.put(candidate, report.integrity());
        ForcePromotionPolicy.rejectionReason(candidate, integrityByMember)
                .ifPresent(reason -> {
                    throw GroupLookup.conflict(
                            "the data of "
                                    + candidate
                                    + " is "
                                    + report.integrity().text()
                                    + " ("
                                    + report.problem()
                                    + "): "
                                    + reason);
                });
        return report;
    }

    private String describeLoss(ShardGroupImage group, MemberImage candidate, NodeReport report) {
        String details =
                group.activeMembers().contains(candidate)
                        ? "The member is in sync, so it has every acknowledged write unless its"
                                + " data directory is an old copy. Writes that other members"
                                + " acknowledge before they see the new epoch will be lost"
                        : "The member is out of sync: acknowledged writes after LSN "
                                + report.lastLsn()
                                + " will be permanently lost, as will writes that other members"
                                + " acknowledge before they see the new epoch";
        if (report.integrity() != DataIntegrity.INTACT) {
            details +=
                    ". Its data is corrupt ("
                            + report.problem()
                            + "), and no member with intact data responds: rows may be missing or"
                            + " wrong, and it cannot rebuild a replica until a member with intact"
                            + " data returns";
        } else if (!report.problem().isEmpty()) {
            details += ". The member reports: " + report.problem();
        }
        details +=
                ReshardingLoss.affectedCollections(authority.image(), group.id())
                        .map(names -> ". " + names)
                        .orElse("");
        details +=
                ReshardingLoss.ofPromotion(authority.image(), group.id())
                        .map(loss -> ". " + loss)
                        .orElse("");
        return "accept_data_loss: promoting "
                + candidate
                + " of shard group "
                + group.id()
                + " by force may lose writes. "
                + details
                + ". If "
                + group.primary()
                + " can be brought back, start it instead. To proceed, set accept_data_loss to"
                + " true";
    }

    private ForcedPromotion notifyMembers(ForcedPromotion initial, Deadline deadline) {
        ForcedPromotion promotion = initial;
        while (true) {
            ClusterImage image = authority.image();
            var assignment =
                    new GroupAssignment(
                            image,
                            image.group(promotion.group()),
                            coordinatorUri,
                            authority.owners());
            for (MemberImage member : List.copyOf(promotion.unconfirmed())) {
                if (shards.at(member.uri()).probe(assignment, deadline.atMost(PROBE_TIMEOUT))
                                instanceof ProbeOutcome.Responded(NodeReport memberReport)
                        && member.is(memberReport.nodeId())) {
                    promotion = promotion.withReport(member, memberReport.seenEpoch());
                }
            }
            if (promotion.isConfirmedByAll() || deadline.passed()) return promotion;
            authority.awaitChange(image, deadline.atMost(BACKOFF));
        }
    }
}
