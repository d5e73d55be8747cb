package io.lynse.coordinator.admin;

import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Changes {@code min_active_members} in a running cluster. */
public final class MinActiveMembersService {

    /**
     * Enough for a healthy node. A primary that misses the change receives it with the next probe.
     */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final ShardClients shards;
    private final String coordinatorUri;

    /**
     * Creates the service.
     *
     * @param coordinatorUri the address at which nodes reach this coordinator
     */
    public MinActiveMembersService(
            MetadataAuthority authority,
            LeaderCommands commands,
            ShardClients shards,
            String coordinatorUri) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.coordinatorUri = coordinatorUri;
    }

    /**
     * The result of a change.
     *
     * @param minActiveMembers the value now in effect
     * @param unconfirmed the addresses of primaries that may use the old value until a probe
     *     reaches them
     */
    public record Result(int minActiveMembers, List<String> unconfirmed) {
        public Result {
            unconfirmed = List.copyOf(unconfirmed);
        }
    }

    /**
     * Sets the minimum for all groups.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if a group has too few members;
     *     Conflict if a group would stop accepting writes now
     */
    public Result change(int minActiveMembers, Deadline deadline) {
        ClusterImage before = authority.confirmedImage(deadline);
        if (minActiveMembers > before.durability().minActiveMembers()) {
            requireResponsiveMembers(before, minActiveMembers, deadline);
        }
        ClusterImage after =
                commands.propose(new Command.SetMinActiveMembers(minActiveMembers), deadline)
                        .image();
        return new Result(after.durability().minActiveMembers(), notifyPrimaries(after));
    }

    /**
     * Checks that enough in-sync members respond. A replica that died while the group was idle is
     * still listed as in sync, and the next write would wait for it indefinitely.
     */
    private void requireResponsiveMembers(ClusterImage image, int minimum, Deadline deadline) {
        List<MemberImage> active =
                image.groups().values().stream()
                        .flatMap(group -> group.activeMembers().stream())
                        .toList();
        Map<MemberImage, Boolean> responsive =
                FanOut.callAll(
                        active,
                        member ->
                                GroupLookup.responds(
                                        shards, member, deadline.atMost(PROBE_TIMEOUT)));
        var blockedGroups = new ArrayList<String>();
        for (ShardGroupImage group : image.groups().values()) {
            List<String> unresponsive =
                    group.activeMembers().stream()
                            .filter(member -> !responsive.getOrDefault(member, false))
                            .map(MemberImage::uri)
                            .toList();
            // If negative, the metadata rejects the command with its own reason.
            int spare = group.activeMembers().size() - minimum;
            if (spare >= 0 && unresponsive.size() > spare) {
                blockedGroups.add(
                        "shard group " + group.id() + " (" + String.join(", ", unresponsive) + ")");
            }
        }
        if (!blockedGroups.isEmpty()) {
            throw GroupLookup.conflict(
                    "with min_active_members "
                            + minimum
                            + ", writes would block on unresponsive in-sync members in "
                            + String.join(", ", blockedGroups)
                            + ": start them first");
        }
    }

    /**
     * Sends the new assignment to the primaries before responding, because each uses the last
     * minimum that it received.
     *
     * @return the addresses of the primaries that did not confirm it
     */
    private List<String> notifyPrimaries(ClusterImage image) {
        List<String> owners = authority.owners();
        Map<ShardGroupImage, Boolean> confirmed =
                FanOut.callAll(
                        image.groups().values(),
                        group ->
                                GroupLookup.isServingPrimary(
                                        group,
                                        shards.at(group.primary().uri())
                                                .probe(
                                                        new GroupAssignment(
                                                                image,
                                                                group,
                                                                coordinatorUri,
                                                                owners),
                                                        Deadline.after(PROBE_TIMEOUT))));
        return confirmed.entrySet().stream()
                .filter(entry -> !entry.getValue())
                .map(entry -> entry.getKey().primary().uri())
                .toList();
    }
}
