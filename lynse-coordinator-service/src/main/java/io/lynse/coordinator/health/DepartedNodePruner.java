package io.lynse.coordinator.health;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;

import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Discards the clients and probe results of retired members and forgotten hosts. Member names are
 * never reused, so these would accumulate with every replica move.
 */
public final class DepartedNodePruner implements AutoCloseable {

    /** Pruning repeats without a change, because a late probe can recreate an entry. */
    private static final Duration IDLE_WAIT = Duration.ofSeconds(10);

    /** The pause after a change, in which running probes end. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final ShardClients shards;
    private final ClusterHealth health;
    private final PeriodicTask task = new PeriodicTask("departed-nodes", INTERVAL, this::prune);
    private ClusterImage pruned; // After the start, only the task's thread uses this field.

    /** Starts pruning. Does nothing in a cluster without a topology. */
    public DepartedNodePruner(
            MetadataAuthority authority, ShardClients shards, ClusterHealth health) {
        this.authority = authority;
        this.shards = shards;
        this.health = health;
        pruned = authority.image();
        if (pruned.topology() != null) task.start();
    }

    private void prune() {
        ClusterImage now = authority.image();
        Predicate<String> departed = departed(pruned, now);
        shards.removeIf(departed);
        health.removeNodesIf(departed);
        pruned = now;
        authority.awaitLayoutChange(now, Deadline.after(IDLE_WAIT));
    }

    /**
     * Returns a test for the URIs of retired members, and of hosts that were forgotten between the
     * two images. Hosts and members that are still joining do not match.
     */
    static Predicate<String> departed(ClusterImage before, ClusterImage now) {
        Topology previous = before.topology();
        Topology current = now.topology();
        if (previous == null || current == null) return _ -> false;
        Set<String> members =
                now.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .map(MemberImage::uri)
                        .collect(Collectors.toSet());
        Set<String> previousHosts = hostUris(previous);
        Set<String> hosts = hostUris(current);
        return uri ->
                !members.contains(uri)
                        && !hosts.contains(uri)
                        && (previousHosts.contains(uri) || wasPlaced(uri, current));
    }

    private static boolean wasPlaced(String memberUri, Topology topology) {
        return HostedUri.parse(memberUri)
                .map(uri -> HostedUri.serial(uri.member()).orElse(Long.MAX_VALUE))
                .filter(serial -> serial < topology.nextSerial())
                .isPresent();
    }

    private static Set<String> hostUris(Topology topology) {
        return topology.hosts().values().stream().map(HostImage::uri).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        task.close();
    }
}
