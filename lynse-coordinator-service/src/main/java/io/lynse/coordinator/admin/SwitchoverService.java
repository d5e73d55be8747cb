package io.lynse.coordinator.admin;

import io.lynse.coordinator.failover.CandidateReport;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.failover.FailoverPolicy;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements the {@code switchover} command, for example before maintenance or to restore a
 * preferred primary.
 */
public final class SwitchoverService {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final ShardClients shards;
    private final Switchover switchover;
    private final Duration detectionTime;

    /**
     * Creates the service.
     *
     * @param detectionTime the time after which an unresponsive primary counts as failed
     */
    public SwitchoverService(
            MetadataAuthority authority,
            Leadership leadership,
            ShardClients shards,
            Switchover switchover,
            Duration detectionTime) {
        this.authority = authority;
        this.leadership = leadership;
        this.shards = shards;
        this.switchover = switchover;
        this.detectionTime = detectionTime;
    }

    /**
     * Performs the switchover. Does nothing if {@code to} is already the working primary.
     *
     * @param to the new primary, or null for the in-sync replica with the longest log
     * @return the group after the switchover
     * @throws LynseException NotFound; InvalidArgument if {@code to} is not a member; Conflict if
     *     no member is eligible; or the failure of the handover
     */
    public ShardGroupImage run(ShardGroupId id, @Nullable NodeAddress to, Deadline deadline) {
        LeaseEpoch lease =
                leadership
                        .heldLease()
                        .orElseThrow(() -> new LynseException(leadership.noLeaderError()));
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        MemberImage target = to == null ? null : GroupLookup.requireMember(group, "to", to);
        if (target != null && target.equals(group.primary())) {
            if (GroupLookup.isServingPrimary(
                    group, shards.at(target.uri()).probe(deadline.atMost(PROBE_TIMEOUT)))) {
                return group;
            }
            throw new LynseException(
                    new LynseError.Unavailable(
                            target
                                    + " is the primary of shard group "
                                    + id
                                    + " but is not serving: start it, or wait until another member"
                                    + " is promoted",
                            Duration.ofSeconds(1)));
        }
        if (target != null && !group.activeMembers().contains(target)) {
            throw GroupLookup.conflict(
                    target
                            + " is not an in-sync (active) replica of shard group "
                            + id
                            + ": it may lack acknowledged writes");
        }
        List<MemberImage> candidates = target != null ? List.of(target) : group.activeMembers();
        Promote next =
                FailoverPolicy.selectWritableSuccessor(
                                group,
                                reports(group, candidates, deadline),
                                PromotionCause.SWITCHOVER)
                        .orElseThrow(() ->
                                GroupLookup.conflict(
                                        target != null
                                                ? target
                                                        + " cannot become the primary of"
                                                        + " shard group "
                                                        + id
                                                        + " now: it is unresponsive, is"
                                                        + " shutting down, has not caught"
                                                        + " up since its restart, has a"
                                                        + " full or stalled disk, or has"
                                                        + " corrupt data"
                                                : "shard group "
                                                        + id
                                                        + " has no in-sync replica that can"
                                                        + " become the primary now"));
        return switchover.run(group, next, lease, deadline);
    }

    private Map<MemberImage, CandidateReport> reports(
            ShardGroupImage group, List<MemberImage> members, Deadline deadline) {
        var reports = new HashMap<MemberImage, CandidateReport>();
        for (MemberImage member : members) {
            if (member.equals(group.primary())) continue;
            if (shards.at(member.uri()).probe(deadline.atMost(PROBE_TIMEOUT))
                            instanceof ProbeOutcome.Responded(var report)
                    && member.is(report.nodeId())) {
                reports.put(member, CandidateReport.of(report, group.epoch(), detectionTime));
            }
        }
        return reports;
    }
}
