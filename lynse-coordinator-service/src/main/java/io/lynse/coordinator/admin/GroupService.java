package io.lynse.coordinator.admin;

import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.util.ArrayList;
import java.util.List;

/**
 * Adds a shard group to a running cluster. Its nodes are validated first, because a group cannot be
 * removed.
 */
public final class GroupService {

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final JoinValidator joinValidator;

    public GroupService(MetadataAuthority authority, LeaderCommands commands, ShardClients shards) {
        this.authority = authority;
        this.commands = commands;
        this.joinValidator = new JoinValidator(shards);
    }

    /**
     * Adds the group. Does nothing if it already exists with these members.
     *
     * @return the group
     * @throws io.lynse.error.LynseException InvalidArgument if a node does not respond or is listed
     *     twice, or there are too few members to accept a write; Conflict if a node belongs
     *     elsewhere or has data; AlreadyExists if a different group has this name
     */
    public ShardGroupImage add(
            ShardGroupId group,
            NodeAddress primary,
            List<NodeAddress> replicas,
            Deadline deadline) {
        ClusterImage image = authority.image();
        int members = 1 + replicas.size();
        int minimum = image.durability().minActiveMembers();
        // Checked here and not in the state machine, because replaying an old Raft log must produce
        // the same decisions.
        if (members < minimum && !image.groups().containsKey(group)) {
            throw new LynseException(
                    LynseError.invalid(
                            "replicas",
                            "min_active_members is "
                                    + minimum
                                    + ", but shard group "
                                    + group
                                    + " would have "
                                    + members
                                    + (members == 1 ? " member" : " members")
                                    + ": it could never accept a write"));
        }
        joinValidator.validate("primary", primary, group, image, deadline);
        var uris = new ArrayList<String>();
        for (NodeAddress replica : replicas) {
            joinValidator.validate(
                    "replicas[" + uris.size() + "]", replica, group, image, deadline);
            uris.add(replica.uri());
        }
        return commands.propose(new Command.AddGroup(group, primary.uri(), uris), deadline)
                .image()
                .group(group);
    }
}
