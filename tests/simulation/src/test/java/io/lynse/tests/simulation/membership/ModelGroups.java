package io.lynse.tests.simulation.membership;

import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.membership.Directory.Replica;
import io.lynse.tests.simulation.membership.MembershipSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The shard groups of one cluster, reduced to the guarantees of replication: a write reaches every
 * in-sync member, and only an in-sync member is promoted.
 */
final class ModelGroups {

    private final MembershipSimulation simulation;
    private final ModelCluster cluster;
    private final Map<ShardGroupId, Long> sizes;
    private final Map<ShardGroupId, Long> acknowledged = new HashMap<>();
    private int replicasCreated;

    /** Creates the groups. Their sizes in bytes never change. */
    ModelGroups(
            MembershipSimulation simulation, ModelCluster cluster, Map<ShardGroupId, Long> sizes) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.sizes = sizes;
    }

    long bytesOf(ShardGroupId group) {
        return sizes.getOrDefault(group, 0L);
    }

    /** Returns the bytes that a host's members of the selected groups have still to copy. */
    long pendingBytes(ModelHost host, Predicate<ShardGroupImage> selected) {
        long pending = 0;
        for (ShardGroupImage group : groups()) {
            if (!selected.test(group)) continue;
            for (MemberImage member : group.members()) {
                if (!host.equals(hostOf(member))) continue;
                Replica replica = stored(member);
                pending += bytesOf(group.id()) - (replica == null ? 0 : replica.bytes);
            }
        }
        return pending;
    }

    /** Returns the URIs of the members that respond with their own data. */
    Set<String> responsive() {
        return hasData().keySet();
    }

    /** Returns whether each responding member stores a write, by URI. */
    Map<String, Boolean> hasData() {
        var hasData = new HashMap<String, Boolean>();
        for (ShardGroupImage group : groups()) {
            for (MemberImage member : group.members()) {
                Replica replica = serving(member);
                if (replica != null) hasData.put(member.uri(), replica.writes > 0);
            }
        }
        return hasData;
    }

    /** Creates and deletes the members of a running host, as the metadata says. */
    void reconcile(ModelHost host) {
        var placed = new HashSet<String>();
        for (ShardGroupImage group : groups()) {
            for (MemberImage member : group.members()) {
                if (!host.equals(hostOf(member))) continue;
                placed.add(member.uri());
                if (host.directory.replicas.containsKey(member.uri())) continue;
                var replica = new Replica(group.id(), new NodeId("r" + ++replicasCreated));
                // The first members of a group have its data from the start.
                if (!member.bound() && group.activeMembers().contains(member))
                    replica.bytes = bytesOf(group.id());
                host.directory.replicas.put(member.uri(), replica);
            }
        }
        for (String uri : List.copyOf(host.directory.replicas.keySet())) {
            if (placed.contains(uri)) continue;
            host.directory.replicas.remove(uri);
            host.disk.endTransfer(uri);
        }
    }

    /** Takes one step of failover and catch-up in each group. The cluster must have a quorum. */
    void repair() {
        for (ShardGroupImage before : List.copyOf(groups())) {
            failOver(before);
            for (MemberImage member : cluster.image().group(before.id()).members())
                repair(cluster.image().group(before.id()), member);
        }
    }

    /** Writes to each group that can acknowledge a write. Returns whether all groups can. */
    boolean write() {
        boolean all = true;
        for (ShardGroupImage group : groups()) {
            List<MemberImage> inSync = group.activeMembers();
            if (inSync.size() < cluster.image().durability().minActiveMembers()
                    || inSync.stream().anyMatch(member -> serving(member) == null)) {
                all = false;
                continue;
            }
            inSync.forEach(member -> Objects.requireNonNull(serving(member)).writes++);
            acknowledged.merge(group.id(), 1L, Long::sum);
        }
        return all;
    }

    /** Returns whether each group has an in-sync member with its data on the selected hosts. */
    boolean hasInSyncCopiesOn(Predicate<ModelHost> selected) {
        return groups().stream()
                .allMatch(group ->
                        group.activeMembers().stream()
                                .anyMatch(member -> isIntactOn(member, selected)));
    }

    /** Returns whether the data directories of all in-sync members of a group are gone. */
    boolean hasLostGroup() {
        Predicate<MemberImage> lost = member -> member.bound() && !isIntactOn(member, _ -> true);
        return groups().stream().anyMatch(group -> group.activeMembers().stream().allMatch(lost));
    }

    /** Checks that an in-sync member of each group has all acknowledged writes. */
    void checkNoWriteLost() {
        acknowledged.forEach((id, writes) -> {
            ShardGroupImage group = cluster.image().group(id);
            for (MemberImage member : group.activeMembers()) {
                Replica replica = stored(member);
                if (replica != null && replica.writes == writes) return;
            }
            throw new Violation("no acknowledged write is lost", cluster.id + " has lost " + group);
        });
    }

    private void failOver(ShardGroupImage group) {
        if (!group.primary().bound() || serving(group.primary()) != null) return;
        group.activeMembers().stream()
                .filter(member -> serving(member) != null)
                .findFirst()
                .ifPresent(next ->
                        cluster.propose(
                                new Command.Promote(
                                        group.id(), next, group.epoch(), group.epoch())));
    }

    private void repair(ShardGroupImage group, MemberImage member) {
        ModelHost host = hostOf(member);
        Replica replica = host != null && host.runsIn(cluster) ? stored(member) : null;
        Replica primary = serving(group.primary());
        boolean inSync = group.activeMembers().contains(member);
        if (host == null || replica == null) {
            if (primary != null
                    && inSync
                    && group.canSpare(member, cluster.image().durability().minActiveMembers()))
                cluster.propose(
                        new Command.MarkStale(group.id(), member, group.epoch(), group.version()));
        } else if (!member.is(replica.id)) {
            if (!member.bound() || primary != null)
                cluster.propose(new Command.BindNode(group.id(), member.uri(), replica.id));
        } else if (!inSync && primary != null) {
            if (replica.bytes == bytesOf(group.id())) {
                replica.writes = primary.writes;
                cluster.propose(
                        new Command.MarkActive(group.id(), member, group.epoch(), group.version()));
            } else if (!host.disk.receive(member.uri(), replica, bytesOf(group.id()))) {
                simulation.count(Count.TRANSFER_REFUSED);
            }
        }
    }

    private boolean isIntactOn(MemberImage member, Predicate<ModelHost> selected) {
        ModelHost host = hostOf(member);
        Replica replica = stored(member);
        return host != null && selected.test(host) && replica != null && member.is(replica.id);
    }

    private @Nullable Replica serving(MemberImage member) {
        return isIntactOn(member, host -> host.runsIn(cluster)) ? stored(member) : null;
    }

    private @Nullable Replica stored(MemberImage member) {
        ModelHost host = hostOf(member);
        return host != null && cluster.equals(host.directory.cluster)
                ? host.directory.replicas.get(member.uri())
                : null;
    }

    private @Nullable ModelHost hostOf(MemberImage member) {
        String uri = member.uri();
        return simulation.hosts.get(uri.substring("grpc://".length(), uri.lastIndexOf('/')));
    }

    private Collection<ShardGroupImage> groups() {
        return cluster.image().groups().values();
    }
}
