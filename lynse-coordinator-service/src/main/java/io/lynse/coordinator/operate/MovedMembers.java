package io.lynse.coordinator.operate;

import io.lynse.coordinator.failover.FailoverDecision;
import io.lynse.coordinator.failover.FailoverPolicy;
import io.lynse.coordinator.failover.MemberReport;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.Promotions;
import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.ProbeOutcome;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;

/** Changes the address of a member that has moved with its data directory. */
public final class MovedMembers {

    private static final Duration ASK = Duration.ofSeconds(5);

    private final MetadataAuthority authority;
    private final LedCommands commands;
    private final ShardClients shards;
    private final Promotions promotions;

    public MovedMembers(MetadataAuthority authority, LedCommands commands, ShardClients shards, Promotions promotions) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.promotions = promotions;
    }

    /**
     * Changes a member's address from {@code from} to {@code to}. Does nothing if the member has already moved there.
     *
     * @return the group after the change
     * @throws LynseException NotFound; InvalidArgument if {@code from} is not a member or {@code to} does not respond; Conflict if the node still responds at {@code from}, a different node responds at {@code to}, or the member is the primary and a replica can take over
     */
    public ShardGroupImage move(ShardGroupId id, NodeAddress from, NodeAddress to, Deadline deadline) {
        ShardGroupImage group = Groups.named(authority, id, deadline);
        List<String> uris = group.members().stream().map(MemberImage::uri).toList();
        boolean isThere = !uris.contains(from.uri()) && uris.contains(to.uri());
        if (isThere && Groups.answers(shards, Groups.member(group, "to", to), deadline.atMost(ASK))) return group;
        MemberImage member = Groups.member(group, "from", from);
        if (shards.at(from.uri()).probe(deadline.atMost(ASK)) instanceof ProbeOutcome.Answered(NodeReport there) && member.is(there.nodeId())) {
            throw Groups.conflict(member + " still responds at its old address: stop it first, because two nodes must not share an identity");
        }
        if (!(shards.at(to.uri()).probe(deadline.atMost(ASK)) instanceof ProbeOutcome.Answered(NodeReport here))) {
            throw new LynseException(LynseError.invalid("to", "to: " + to + " does not respond"));
        }
        if (!member.is(here.nodeId())) throw Groups.conflict("node " + here.nodeId() + " responds at " + to + ", but is not " + member + ": add it as a replica instead");
        if (member.equals(group.primary())) group = settleRestartedGroup(group, here, deadline);
        ShardGroupImage after = commands.propose(new Command.MoveMember(id, member, to.uri(), group.epoch(), here.seenEpoch()), deadline).image().group(id);
        if (member.equals(group.primary())) promotions.tell(after, PromotionCause.MOVED);
        return after;
    }

    /**
     * Resolves the deadlock after a restart of the whole group. The in-sync replicas wait for the primary as their witness, but the primary responds only at its new address.
     *
     * <p>This method compares the logs. If a replica has more, it is promoted. Otherwise the replicas are marked stale, which allows the primary to move.
     *
     * @return the resulting group; unchanged if a replica can take over without help
     */
    private ShardGroupImage settleRestartedGroup(ShardGroupImage group, NodeReport moved, Deadline deadline) {
        List<MemberImage> replicas = group.activeMembers().stream().filter(member -> !member.equals(group.primary())).toList();
        var reports = new HashMap<MemberImage, MemberReport>();
        for (MemberImage replica : replicas) {
            ProbeOutcome outcome = shards.at(replica.uri()).probe(deadline.atMost(ASK));
            if (!(outcome instanceof ProbeOutcome.Answered(NodeReport report)) || !replica.is(report.nodeId())) continue;
            if (!report.unverified()) return group;
            reports.put(replica, MemberReport.of(report, group.epoch(), ASK));
        }
        if (reports.isEmpty()) return group;
        reports.put(group.primary(), MemberReport.of(moved, group.epoch(), ASK));
        if (!(FailoverPolicy.decide(group, reports, true) instanceof FailoverDecision.Promote next)) return group;
        if (!next.candidate().equals(group.primary())) {
            ShardGroupImage promoted = commands.propose(next.command(), deadline).image().group(group.id());
            promotions.tell(promoted, next.cause());
            return promoted;
        }
        ShardGroupImage now = group;
        for (MemberImage replica : replicas) {
            var stale = new Command.MarkStale(now.id(), replica, group.epoch(), now.version(), next.committed());
            now = commands.propose(stale, deadline).image().group(group.id());
        }
        return now;
    }
}
