package io.lynse.coordinator.operate;

import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.AllAtOnce;
import io.lynse.coordinator.shardclient.GroupFence;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.ProbeOutcome;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Deadline;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Changes who a group's replicas are while it is written to, and has one begin anew. */
public final class GroupMembers {

    private static final Duration ASK = Duration.ofSeconds(5);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final LedCommands commands;
    private final ShardClients shards;
    private final JoiningNodes joining;

    public GroupMembers(MetadataAuthority authority, LedCommands commands, ShardClients shards) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.joining = new JoiningNodes(shards);
    }

    /**
     * Adds a replica, stale: its primary fills it, and has it active when it is level.
     * @throws LynseException NotFound; InvalidArgument ({@code uri} does not answer); Conflict (it belongs elsewhere, or was written to by itself)
     */
    public ShardGroupImage add(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = Groups.named(authority, id, deadline);
        joining.require("uri", node, group.id(), authority.image(), deadline);
        return propose(new Command.AddReplica(id, node.uri()), id, deadline);
    }

    /** Takes a replica out. What lies on its disk stays there. @throws LynseException NotFound; Conflict (the primary, or writes need it) */
    public ShardGroupImage remove(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = Groups.named(authority, id, deadline);
        requireOthers(group, node, deadline);
        return propose(new Command.RemoveReplica(id, node.uri()), id, deadline);
    }

    /** Has nobody wait for a replica, nor promote it, until its primary has found it level. @throws LynseException as {@link #rebuild} */
    public ShardGroupImage markStale(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = Groups.named(authority, id, deadline);
        MemberImage replica = replica(group, node);
        requireEnough(group, replica);
        requireOthers(group, node, deadline);
        ProbeOutcome primary = shards.at(group.primary().uri()).probe(deadline.atMost(ASK));
        return propose(staleCommand(group, replica, primary), id, deadline);
    }

    /**
     * Has a replica throw its copy away and take its primary's files. The old copy stays until the new one is complete, but leads nobody from now
     * on: nothing is done where no primary is there to give its files.
     * @throws LynseException NotFound; InvalidArgument ({@code uri} is no member); Conflict (it is the primary, writes need it, or no primary with a whole copy leads);
     *     Unavailable (it does not answer, or does not follow the newest epoch yet); OutcomeUnknown
     */
    public ShardGroupImage rebuild(ShardGroupId id, NodeAddress node, Deadline deadline) {
        ShardGroupImage group = Groups.named(authority, id, deadline);
        MemberImage replica = replica(group, node);
        requireEnough(group, replica);
        ProbeOutcome primary = shards.at(group.primary().uri()).probe(deadline.atMost(ASK));
        if (!Groups.leads(group, primary)) {
            throw Groups.conflict(group.primary() + " does not lead shard group " + id + " now, and " + node + " may be the only one that can take over");
        }
        if (primary instanceof ProbeOutcome.Answered(NodeReport said) && said.copy() != CopyState.WHOLE) {
            throw Groups.conflict(group.primary() + " cannot give its files, and " + node + " may have what it lacks: " + said.trouble());
        }
        requireOthers(group, node, deadline);
        requireFollower(group, replica, deadline);
        ShardGroupImage after = propose(staleCommand(group, replica, primary), id, deadline);
        shards.at(replica.uri()).giveUpCopy(new GroupFence(id, group.epoch()), deadline);
        return after;
    }

    /** Returns the command that marks the replica stale and, if the primary leads, raises the group's floor. */
    private static Command staleCommand(ShardGroupImage group, MemberImage replica, ProbeOutcome primary) {
        Lsn committed = Groups.leads(group, primary) && primary instanceof ProbeOutcome.Answered(NodeReport report)
                ? report.committedLsn()
                : Lsn.NONE;
        return new Command.MarkStale(group.id(), replica, group.epoch(), group.version(), committed);
    }

    /** Writes would stop. The command that follows names the version of the group that was looked at here, so nobody else has left meanwhile. */
    private void requireEnough(ShardGroupImage group, MemberImage leaving) {
        int least = authority.image().durability().minActiveMembers();
        if (!group.spares(leaving, least)) {
            throw Groups.conflict("shard group " + group.id() + " would have " + (group.activeMembers().size() - 1) + " active members, min_active_members is " + least + ": add another one, or lower that, first");
        }
    }

    /** An active replica may be the last one that is there, or that writes could go on with. */
    private void requireOthers(ShardGroupImage group, NodeAddress leaving, Deadline deadline) {
        if (group.activeMembers().stream().noneMatch(member -> member.uri().equals(leaving.uri()))) return;
        List<MemberImage> others = group.activeMembers().stream().filter(member -> !member.uri().equals(leaving.uri())).toList();
        Map<MemberImage, Boolean> answered = AllAtOnce.ask(others, member -> Groups.answers(shards, member, deadline.atMost(ASK)));
        List<String> away = others.stream().filter(member -> !answered.getOrDefault(member, false)).map(MemberImage::uri).toList();
        int least = authority.image().durability().minActiveMembers();
        if (!away.isEmpty() && others.size() - away.size() < least) {
            throw Groups.conflict("without " + leaving + " shard group " + group.id() + " would depend on active members that do not answer (" + String.join(", ", away) + "): start them first");
        }
    }

    /** Nothing is changed for a replica that would not take the word. */
    private void requireFollower(ShardGroupImage group, MemberImage replica, Deadline deadline) {
        String trouble = switch (shards.at(replica.uri()).probe(deadline.atMost(ASK))) {
            case ProbeOutcome.Answered(NodeReport said) when replica.is(said.nodeId()) && said.seenEpoch().equals(group.epoch()) -> "";
            case ProbeOutcome.Answered _ -> "does not follow shard group " + group.id() + " in its newest epoch now";
            case ProbeOutcome.Refused(_, String reason) -> "cannot be told: " + reason;
            case ProbeOutcome.NoAnswer(String reason, _) -> "does not answer: " + reason;
        };
        if (!trouble.isEmpty()) throw new LynseException(new LynseError.Unavailable(replica + " " + trouble + "; nothing was done", RETRY_AFTER));
    }

    private static MemberImage replica(ShardGroupImage group, NodeAddress node) {
        MemberImage member = Groups.member(group, "uri", node);
        if (member.equals(group.primary())) throw Groups.conflict(node + " is the primary of shard group " + group.id() + ": switch over to another member first");
        return member;
    }

    private ShardGroupImage propose(Command command, ShardGroupId id, Deadline deadline) {
        ClusterImage after = commands.propose(command, deadline).image();
        return after.group(id);
    }
}
