package io.lynse.coordinator.operate;

import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.AllAtOnce;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.View;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Changes {@code min_active_members} in a running cluster. */
public final class ActiveMinimum {

    /** Enough for a healthy node. A primary that misses the change receives it with the next probe. */
    private static final Duration ASK = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final LedCommands commands;
    private final ShardClients shards;
    private final String coordinatorUri;

    /**
     * Creates the service.
     *
     * @param coordinatorUri the address at which nodes reach this coordinator
     */
    public ActiveMinimum(MetadataAuthority authority, LedCommands commands, ShardClients shards, String coordinatorUri) {
        this.authority = authority;
        this.commands = commands;
        this.shards = shards;
        this.coordinatorUri = coordinatorUri;
    }

    /**
     * The result of a change.
     *
     * @param minActiveMembers the value now in effect
     * @param unconfirmed the addresses of primaries that may use the old value until a probe reaches them
     */
    public record Changed(int minActiveMembers, List<String> unconfirmed) {
        public Changed {
            unconfirmed = List.copyOf(unconfirmed);
        }
    }

    /**
     * Sets the minimum for all groups.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if a group has too few members; Conflict if a group would stop accepting writes now
     */
    public Changed change(int minActiveMembers, Deadline deadline) {
        ClusterImage before = authority.confirmed(deadline);
        if (minActiveMembers > before.durability().minActiveMembers()) requireAnswers(before, minActiveMembers, deadline);
        ClusterImage after = commands.propose(new Command.SetMinActiveMembers(minActiveMembers), deadline).image();
        return new Changed(after.durability().minActiveMembers(), show(after));
    }

    /** Checks that enough in-sync members respond. A replica that died while the group was idle is still listed as in sync, and the next write would wait for it indefinitely. */
    private void requireAnswers(ClusterImage image, int least, Deadline deadline) {
        List<MemberImage> active = image.groups().values().stream().flatMap(group -> group.activeMembers().stream()).toList();
        Map<MemberImage, Boolean> answered = AllAtOnce.ask(active, member -> Groups.answers(shards, member, deadline.atMost(ASK)));
        var stopped = new ArrayList<String>();
        for (ShardGroupImage group : image.groups().values()) {
            List<String> away = group.activeMembers().stream().filter(member -> !answered.getOrDefault(member, false)).map(MemberImage::uri).toList();
            int spare = group.activeMembers().size() - least; // if negative, the metadata rejects the command with its own reason
            if (spare >= 0 && away.size() > spare) stopped.add("shard group " + group.id() + " (" + String.join(", ", away) + ")");
        }
        if (!stopped.isEmpty()) {
            throw Groups.conflict("with min_active_members " + least + ", writes would block on unresponsive in-sync members in "
                    + String.join(", ", stopped) + ": start them first");
        }
    }

    /**
     * Sends the new assignment to the primaries before responding, because each uses the last minimum that it received.
     *
     * @return the addresses of the primaries that did not confirm it
     */
    private List<String> show(ClusterImage image) {
        List<String> owners = authority.owners();
        Map<ShardGroupImage, Boolean> led = AllAtOnce.ask(image.groups().values(), group ->
                Groups.leads(group, shards.at(group.primary().uri()).probe(new View(image, group, coordinatorUri, owners), Deadline.after(ASK))));
        return led.entrySet().stream().filter(one -> !one.getValue()).map(one -> one.getKey().primary().uri()).toList();
    }
}
