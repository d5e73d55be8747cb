package io.lynse.coordinator.operate;

import io.lynse.coordinator.failover.ForceChoice;
import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.Promotions;
import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.ProbeOutcome;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.View;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Deadline;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;

/** Implements {@code force-promote}: promotes a member that may lack acknowledged writes, when no safe promotion is possible. */
public final class ForcedPromoter {

    private static final Duration ASK = Duration.ofSeconds(5);

    /** How long to keep notifying the members before reporting the unconfirmed ones. */
    private static final Duration TELL = Duration.ofSeconds(8);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final MetadataAuthority authority;
    private final LedCommands commands;
    private final ShardClients shards;
    private final Promotions promotions;
    private final String coordinatorUri;

    public ForcedPromoter(MetadataAuthority authority, LedCommands commands, ShardClients shards, Promotions promotions, String coordinatorUri) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.promotions = promotions;
        this.coordinatorUri = coordinatorUri;
    }

    /**
     * Performs the promotion.
     *
     * @param lossAccepted whether the operator accepts data loss; if false, nothing changes and the error describes the possible loss
     * @return the promotion, with the members that have not confirmed it
     * @throws LynseException NotFound; InvalidArgument for {@code to} or {@code accept_data_loss}; Conflict if the group has a working primary or {@link ForceChoice} rejects the member
     */
    public ForcedPromotion run(ShardGroupId id, NodeAddress to, boolean lossAccepted, Deadline deadline) {
        ShardGroupImage group = Groups.named(authority, id, deadline);
        MemberImage candidate = Groups.member(group, "to", to);
        if (Groups.leads(group, asked(group.primary(), deadline))) {
            throw Groups.conflict(group.primary() + " is the working primary of shard group " + id + ": use switchover, which loses no data");
        }
        NodeReport report = usable(group, candidate, deadline);
        if (!lossAccepted) throw new LynseException(LynseError.invalid("accept_data_loss", loss(group, candidate, report)));
        ShardGroupImage after = commands.propose(new Command.ForcePromote(id, candidate, group.epoch(), report.seenEpoch()), deadline).image().group(id);
        promotions.tell(after, PromotionCause.FORCED);
        return tell(ForcedPromotion.of(after), deadline.atMost(TELL));
    }

    private ProbeOutcome asked(MemberImage member, Deadline deadline) {
        return shards.at(member.uri()).probe(deadline.atMost(ASK));
    }

    private NodeReport usable(ShardGroupImage group, MemberImage candidate, Deadline deadline) {
        if (!(asked(candidate, deadline) instanceof ProbeOutcome.Answered(NodeReport report))) {
            throw new LynseException(LynseError.invalid("to", "to: " + candidate + " does not respond"));
        }
        if (!candidate.is(report.nodeId())) throw Groups.conflict("node " + report.nodeId() + " responds at the address of " + candidate + ", but is not that member");
        if (report.copy() == CopyState.WHOLE) return report;
        var copies = new HashMap<MemberImage, CopyState>();
        for (MemberImage member : group.members()) {
            if (!member.equals(candidate) && asked(member, deadline) instanceof ProbeOutcome.Answered(NodeReport said) && member.is(said.nodeId())) copies.put(member, said.copy());
        }
        copies.put(candidate, report.copy());
        ForceChoice.refusal(candidate, copies).ifPresent(reason -> {
            throw Groups.conflict("the data of " + candidate + " is " + report.copy().text() + " (" + report.trouble() + "): " + reason);
        });
        return report;
    }

    private static String loss(ShardGroupImage group, MemberImage candidate, NodeReport report) {
        String what = group.activeMembers().contains(candidate)
                ? "The member is in sync, so it has every acknowledged write unless its data directory is an old copy. Writes that other members acknowledge before they see the new epoch will be lost"
                : "The member is out of sync: acknowledged writes after LSN " + report.lastLsn() + " will be permanently lost, as will writes that other members acknowledge before they see the new epoch";
        if (report.copy() != CopyState.WHOLE) {
            what += ". Its data is corrupt (" + report.trouble() + "), and no member with intact data responds: rows may be missing or wrong, and it cannot rebuild a replica until a member with intact data returns";
        } else if (!report.trouble().isEmpty()) {
            what += ". The member reports: " + report.trouble();
        }
        return "accept_data_loss: promoting " + candidate + " of shard group " + group.id() + " by force may lose writes. " + what
                + ". If " + group.primary() + " can be brought back, start it instead. To proceed, set accept_data_loss to true";
    }

    private ForcedPromotion tell(ForcedPromotion begun, Deadline deadline) {
        ForcedPromotion now = begun;
        while (true) {
            ClusterImage image = authority.image();
            var view = new View(image, image.group(now.group()), coordinatorUri, authority.owners());
            for (MemberImage member : List.copyOf(now.unconfirmed())) {
                if (shards.at(member.uri()).probe(view, deadline.atMost(ASK)) instanceof ProbeOutcome.Answered(NodeReport said) && member.is(said.nodeId())) {
                    now = now.told(member, said.seenEpoch());
                }
            }
            if (now.isKnownToAll() || deadline.passed()) return now;
            authority.otherThan(image, deadline.atMost(PAUSE));
        }
    }
}
