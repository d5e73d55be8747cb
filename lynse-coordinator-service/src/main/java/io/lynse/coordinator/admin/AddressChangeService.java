package io.lynse.coordinator.admin;

import io.lynse.coordinator.failover.CandidateReport;
import io.lynse.coordinator.failover.FailoverDecision;
import io.lynse.coordinator.failover.FailoverPolicy;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;

/** Changes the address of a member that has moved with its data directory. */
public final class AddressChangeService {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final ShardClients shards;
    private final PromotionStats promotions;

    public AddressChangeService(
            MetadataAuthority authority,
            LeaderCommands commands,
            ShardClients shards,
            PromotionStats promotions) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.promotions = promotions;
    }

    /**
     * Changes a member's address from {@code from} to {@code to}. Does nothing if the member has
     * already moved there.
     *
     * @return the group after the change
     * @throws LynseException NotFound; InvalidArgument if {@code from} is not a member or {@code
     *     to} does not respond; Conflict if the node still responds at {@code from}, a different
     *     node responds at {@code to}, or the member is the primary and a replica can take over
     */
    public ShardGroupImage move(
            ShardGroupId id, NodeAddress from, NodeAddress to, Deadline deadline) {
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        GroupLookup.requireManualPlacement(authority.image(), "to", to);
        List<String> uris = group.members().stream().map(MemberImage::uri).toList();
        boolean alreadyMoved = !uris.contains(from.uri()) && uris.contains(to.uri());
        if (alreadyMoved
                && GroupLookup.responds(
                        shards,
                        GroupLookup.requireMember(group, "to", to),
                        deadline.atMost(PROBE_TIMEOUT))) {
            return group;
        }
        MemberImage member = GroupLookup.requireMember(group, "from", from);
        if (shards.at(from.uri()).probe(deadline.atMost(PROBE_TIMEOUT))
                        instanceof ProbeOutcome.Responded(NodeReport oldReport)
                && member.is(oldReport.nodeId())) {
            throw GroupLookup.conflict(
                    member
                            + " still responds at its old address: stop it first, because two nodes"
                            + " must not share an identity");
        }
        if (!(shards.at(to.uri()).probe(deadline.atMost(PROBE_TIMEOUT))
                instanceof ProbeOutcome.Responded(NodeReport newReport))) {
            throw new LynseException(LynseError.invalid("to", "to: " + to + " does not respond"));
        }
        if (!member.is(newReport.nodeId())) {
            throw GroupLookup.conflict(
                    "node "
                            + newReport.nodeId()
                            + " responds at "
                            + to
                            + ", but is not "
                            + member
                            + ": add it as a replica instead");
        }
        if (member.equals(group.primary())) {
            group = settleRestartedGroup(group, newReport, deadline);
        }
        ShardGroupImage after =
                commands.propose(
                                new Command.MoveMember(
                                        id, member, to.uri(), group.epoch(), newReport.seenEpoch()),
                                deadline)
                        .image()
                        .group(id);
        if (member.equals(group.primary())) promotions.recordPromotion(after, PromotionCause.MOVED);
        return after;
    }

    /**
     * Resolves the deadlock after a restart of the whole group. The in-sync replicas wait for the
     * primary as their witness, but the primary responds only at its new address.
     *
     * <p>This method compares the logs. If a replica has more, it is promoted. Otherwise the
     * replicas are marked stale, which allows the primary to move.
     *
     * @return the resulting group; unchanged if a replica can take over without help
     */
    private ShardGroupImage settleRestartedGroup(
            ShardGroupImage group, NodeReport moved, Deadline deadline) {
        List<MemberImage> replicas =
                group.activeMembers().stream()
                        .filter(member -> !member.equals(group.primary()))
                        .toList();
        var reports = new HashMap<MemberImage, CandidateReport>();
        for (MemberImage replica : replicas) {
            ProbeOutcome outcome = shards.at(replica.uri()).probe(deadline.atMost(PROBE_TIMEOUT));
            if (!(outcome instanceof ProbeOutcome.Responded(NodeReport report))
                    || !replica.is(report.nodeId())) {
                continue;
            }
            if (!report.unverified()) return group;
            reports.put(replica, CandidateReport.of(report, group.epoch(), PROBE_TIMEOUT));
        }
        if (reports.isEmpty()) return group;
        reports.put(group.primary(), CandidateReport.of(moved, group.epoch(), PROBE_TIMEOUT));
        if (!(FailoverPolicy.decide(group, reports, true)
                instanceof FailoverDecision.Promote next)) {
            return group;
        }
        if (!next.candidate().equals(group.primary())) {
            ShardGroupImage promoted =
                    commands.propose(next.command(), deadline).image().group(group.id());
            promotions.recordPromotion(promoted, next.cause());
            return promoted;
        }
        ShardGroupImage current = group;
        for (MemberImage replica : replicas) {
            var stale =
                    new Command.MarkStale(
                            current.id(),
                            replica,
                            group.epoch(),
                            current.version(),
                            next.committed());
            current = commands.propose(stale, deadline).image().group(group.id());
        }
        return current;
    }
}
