package io.lynse.coordinator.placement;

import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Implements the operator commands {@code drain} and {@code forget}. */
public final class HostRemovalService {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final HostMonitor monitor;
    private final ShardClients shards;

    public HostRemovalService(
            MetadataAuthority authority,
            LeaderCommands commands,
            HostMonitor monitor,
            ShardClients shards) {
        this.shards = shards;
        this.authority = authority;
        this.commands = commands;
        this.monitor = monitor;
    }

    /**
     * Starts or cancels a drain. The members move in the background. Synchronized, so that two
     * concurrent drains do not each count on the other host.
     *
     * @return the number of members that the host still has
     * @throws LynseException InvalidArgument if no host has the name; Conflict if too few hosts
     *     would remain
     */
    public synchronized int drain(String name, boolean draining, Deadline deadline) {
        PlacementView view = monitor.view(authority.confirmedImage(deadline));
        HostImage host = requireHost(view, name);
        if (draining) throwIfPresent(HostRemovalPolicy.checkDrain(view, voters(), host));
        ClusterImage after =
                commands.propose(new Command.DrainHost(name, draining), deadline).image();
        return monitor.view(after).membersOn(host).size();
    }

    /**
     * Removes a host that is down, and its members. After a failure, a retry removes the rest. If
     * the members still need replacements, the host is drained, which ends the replacement wait.
     *
     * @return the number of members that were removed
     * @throws LynseException InvalidArgument if no host has the name; Conflict if the host is not
     *     down, or the cluster needs one of its members, its vote or its address as a seed
     */
    public synchronized int forget(String name, Deadline deadline) {
        ClusterImage image = authority.confirmedImage(deadline);
        Map<String, List<String>> seedDependent = seedDependentHosts(monitor.view(image), deadline);
        for (int removed = 0; ; removed++) {
            // Check before each removal, because the host may return or another host may fail.
            PlacementView view = monitor.view(image);
            HostImage host = requireHost(view, name);
            if (HostRemovalPolicy.needsDrainToForget(view, voters(), host)) {
                commands.propose(new Command.DrainHost(name, true), deadline);
                throw new LynseException(
                        new LynseError.Conflict(
                                "cannot forget node "
                                        + name
                                        + " yet: its replicas need replacements, so a drain of the"
                                        + " node has started. Wait until the replacements are in"
                                        + " sync, and retry. To keep the node, run: lynse cluster"
                                        + " drain --cancel "
                                        + name));
            }
            throwIfPresent(HostRemovalPolicy.checkForget(view, voters(), seedDependent, host));
            List<PlacedMember> members = view.membersOn(host);
            if (members.isEmpty()) {
                commands.propose(new Command.ForgetHost(name), deadline);
                return removed;
            }
            PlacedMember member = members.getFirst();
            var retire =
                    new Command.RetireReplica(
                            member.group(), member.uri(), image.group(member.group()).version());
            image = commands.propose(retire, deadline).image();
        }
    }

    private MetadataVoters voters() {
        return MetadataVoters.of(authority.quorumHealth());
    }

    /** Returns the seed lists of the running hosts whose version needs a seed to restart. */
    private Map<String, List<String>> seedDependentHosts(PlacementView view, Deadline deadline) {
        var seeds = new ConcurrentHashMap<String, List<String>>();
        FanOut.callAll(
                view.hosts(),
                host -> {
                    monitor.status(host)
                            .filter(_ -> !restartsWithoutSeed(host, deadline))
                            .ifPresent(status -> seeds.put(host.name(), status.seeds()));
                    return host;
                });
        return seeds;
    }

    private boolean restartsWithoutSeed(HostImage host, Deadline deadline) {
        try {
            return shards.at(host.uri()).owner().formatLevel(deadline.atMost(CALL_TIMEOUT))
                    >= FormatLevel.CLUSTER_SETTINGS.number();
        } catch (LynseException unknown) {
            return false;
        }
    }

    private static HostImage requireHost(PlacementView view, String name) {
        HostImage host = view.topology().hosts().get(name);
        if (host == null) {
            throw new LynseException(
                    LynseError.invalid(
                            "node",
                            "node: the cluster has no node '"
                                    + name
                                    + "'; its nodes are "
                                    + String.join(", ", view.topology().hosts().keySet())));
        }
        return host;
    }

    private static void throwIfPresent(Optional<LynseError> rejection) {
        if (rejection.isPresent()) throw new LynseException(rejection.get());
    }
}
