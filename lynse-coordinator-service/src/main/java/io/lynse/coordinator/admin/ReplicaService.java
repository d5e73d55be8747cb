package io.lynse.coordinator.admin;

import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Adds, removes and rebuilds the replicas of a running shard group. */
public final class ReplicaService {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final ShardClients shards;
    private final JoinValidator joinValidator;

    public ReplicaService(
            MetadataAuthority authority, LeaderCommands commands, ShardClients shards) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.joinValidator = new JoinValidator(shards);
    }

    /**
     * Adds a stale replica. The primary sends it the data, and adds it to the in-sync set when it
     * has caught up.
     *
     * @throws LynseException NotFound; InvalidArgument if {@code uri} does not respond; Conflict if
     *     the node belongs elsewhere or has standalone data
     */
    public ShardGroupImage add(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        joinValidator.validate("uri", node, group.id(), authority.image(), deadline);
        return propose(new Command.AddReplica(id, node.uri()), id, deadline);
    }

    /**
     * Removes a replica. Its data stays on its disk.
     *
     * @throws LynseException NotFound; Conflict if the node is the primary, or writes need it
     */
    public ShardGroupImage remove(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        requireOthersResponsive(group, node, deadline);
        return propose(new Command.RemoveReplica(id, node.uri()), id, deadline);
    }

    /**
     * Removes a replica from the in-sync set until it has caught up.
     *
     * @throws LynseException as for {@link #rebuild}
     */
    public ShardGroupImage markStale(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        MemberImage replica = replica(group, node);
        requireEnoughInSync(group, replica);
        requireOthersResponsive(group, node, deadline);
        ProbeOutcome primary =
                shards.at(group.primary().uri()).probe(deadline.atMost(PROBE_TIMEOUT));
        return propose(staleCommand(group, replica, primary), id, deadline);
    }

    /**
     * Replaces a replica's data with a checkpoint of the primary.
     *
     * <p>The old data stays until the checkpoint is complete, but the replica can no longer be
     * promoted. The group must therefore have a working primary with intact data.
     *
     * @throws LynseException NotFound; InvalidArgument if {@code uri} is not a member; Conflict if
     *     it is the primary, writes need it, or there is no working primary with intact data;
     *     Unavailable if it does not respond or has not seen the current epoch; OutcomeUnknown
     */
    public ShardGroupImage rebuild(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = GroupLookup.requireGroup(authority, id, deadline);
        MemberImage replica = replica(group, node);
        requireEnoughInSync(group, replica);
        ProbeOutcome primary =
                shards.at(group.primary().uri()).probe(deadline.atMost(PROBE_TIMEOUT));
        if (!GroupLookup.isServingPrimary(group, primary)) {
            throw GroupLookup.conflict(
                    group.primary()
                            + " is not serving as the primary of shard group "
                            + id
                            + ", and "
                            + node
                            + " may be the only member that can take over");
        }
        if (primary instanceof ProbeOutcome.Responded(NodeReport report)
                && report.integrity() != DataIntegrity.INTACT) {
            throw GroupLookup.conflict(
                    group.primary()
                            + " has no intact data to rebuild from, and "
                            + node
                            + " may have data that it lacks: "
                            + report.problem());
        }
        requireOthersResponsive(group, node, deadline);
        requireInCurrentEpoch(group, replica, deadline);
        ShardGroupImage after = propose(staleCommand(group, replica, primary), id, deadline);
        shards.at(replica.uri()).markForRebuild(new GroupFence(id, group.epoch()), deadline);
        return after;
    }

    /**
     * Returns the command that marks the replica stale and, if the primary is serving, raises the
     * group's floor.
     */
    private static Command staleCommand(
            ShardGroupImage group, MemberImage replica, ProbeOutcome primary) {
        Lsn committed =
                GroupLookup.isServingPrimary(group, primary)
                                && primary instanceof ProbeOutcome.Responded(NodeReport report)
                        ? report.committedLsn()
                        : Lsn.NONE;
        return new Command.MarkStale(
                group.id(), replica, group.epoch(), group.version(), committed);
    }

    /**
     * Checks that writes can continue without the member. The command that follows carries the
     * group's version, so it fails if another member has left since.
     */
    private void requireEnoughInSync(ShardGroupImage group, MemberImage leaving) {
        int minimum = authority.image().durability().minActiveMembers();
        if (!group.canSpare(leaving, minimum)) {
            throw GroupLookup.conflict(
                    "shard group "
                            + group.id()
                            + " would have "
                            + (group.activeMembers().size() - 1)
                            + " active members, but min_active_members is "
                            + minimum
                            + ": add a replica or lower min_active_members first");
        }
    }

    /**
     * Checks that enough of the other in-sync members respond. The leaving replica may be the last
     * one that is running, or one that writes need.
     */
    private void requireOthersResponsive(
            ShardGroupImage group, NodeAddress leaving, Deadline deadline) {
        if (group.activeMembers().stream()
                .noneMatch(member -> member.uri().equals(leaving.uri()))) {
            return;
        }
        List<MemberImage> others =
                group.activeMembers().stream()
                        .filter(member -> !member.uri().equals(leaving.uri()))
                        .toList();
        Map<MemberImage, Boolean> responsive =
                FanOut.callAll(
                        others,
                        member ->
                                GroupLookup.responds(
                                        shards, member, deadline.atMost(PROBE_TIMEOUT)));
        List<String> unresponsive =
                others.stream()
                        .filter(member -> !responsive.getOrDefault(member, false))
                        .map(MemberImage::uri)
                        .toList();
        int minimum = authority.image().durability().minActiveMembers();
        if (!unresponsive.isEmpty() && others.size() - unresponsive.size() < minimum) {
            throw GroupLookup.conflict(
                    "without "
                            + leaving
                            + ", shard group "
                            + group.id()
                            + " would depend on in-sync members that do not respond ("
                            + String.join(", ", unresponsive)
                            + "): start them first");
        }
    }

    /** Checks that the replica would accept the rebuild request, before anything is changed. */
    private void requireInCurrentEpoch(
            ShardGroupImage group, MemberImage replica, Deadline deadline) {
        String problem =
                switch (shards.at(replica.uri()).probe(deadline.atMost(PROBE_TIMEOUT))) {
                    case ProbeOutcome.Responded(NodeReport report)
                            when replica.is(report.nodeId())
                                    && report.seenEpoch().equals(group.epoch()) ->
                            "";
                    case ProbeOutcome.Responded _ ->
                            "has not joined the current epoch of shard group "
                                    + group.id()
                                    + " yet";
                    case ProbeOutcome.Rejected(_, String reason) -> "rejected the probe: " + reason;
                    case ProbeOutcome.NoResponse(String reason, _) -> "does not respond: " + reason;
                };
        if (!problem.isEmpty()) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            replica + " " + problem + "; nothing was changed", RETRY_AFTER));
        }
    }

    private static MemberImage replica(ShardGroupImage group, NodeAddress node) {
        MemberImage member = GroupLookup.requireMember(group, "uri", node);
        if (member.equals(group.primary())) {
            throw GroupLookup.conflict(
                    node
                            + " is the primary of shard group "
                            + group.id()
                            + ": switch over to another member first");
        }
        return member;
    }

    private ShardGroupImage propose(Command command, ShardGroupId id, Deadline deadline) {
        ClusterImage after = commands.propose(command, deadline).image();
        return after.group(id);
    }
}
