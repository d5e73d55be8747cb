package io.lynse.metadata;

import static io.lynse.metadata.HostRules.conflict;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.logs.GroupCounts;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Validates the commands that take a new shard group through the stages of {@link Growth}. */
final class GrowthRules {

    private GrowthRules() {}

    static Decision request(ClusterImage image, int groups) {
        return onGrowth(
                image,
                (_, growth) -> {
                    if (groups > GroupCounts.GROWN_MAX) return tooManyGroups();
                    return groups <= Math.max(growth.open(), growth.requested())
                            ? Decision.noChange()
                            : changed(growth.withRequested(groups));
                });
    }

    static Decision place(ClusterImage image, Command.PlaceGroup place) {
        return onGrowth(image, (topology, _) -> place(image, topology, place));
    }

    private static Decision place(ClusterImage image, Topology topology, Command.PlaceGroup place) {
        ShardGroupId id = place.group();
        HostImage host = topology.hosts().get(place.host());
        if (host == null || !host.has(HostRole.INGEST) || host.draining())
            return conflict("node %s accepts no new shard group", place.host());
        ShardGroupImage known = image.groups().get(id);
        if (known == null && image.groups().size() >= GroupCounts.GROWN_MAX) return tooManyGroups();
        if (known == null && !id.equals(GroupLayout.groupId(image.groups().size())))
            return conflict("shard group %s is not the next group", id);
        if (known != null && !image.isForming(id))
            return conflict("shard group %s is open, and may have data", id);
        long version = known == null ? 0 : known.version();
        if (version != place.version())
            return conflict(
                    "shard group %s is at version %s, not %s", id, version, place.version());
        long serial = topology.nextSerial();
        return Decision.accepted(
                new MetadataRecord.GroupPlaced(
                        new ShardGroupImage(
                                id,
                                host.newMember(id, serial),
                                known == null ? new Epoch(1) : known.epoch().next(),
                                version + 1,
                                List.of()),
                        serial));
    }

    static Decision open(ClusterImage image, Command.OpenGroups open) {
        return onGrowth(image, (_, growth) -> open(image, growth, open));
    }

    /**
     * Every group that was already open starts a new primary epoch. Its members then reject a
     * coordinator whose image lacks the new groups, so that coordinator must update its image.
     */
    private static Decision open(ClusterImage image, Growth growth, Command.OpenGroups open) {
        if (open.groups() <= growth.open()) return Decision.noChange();
        List<ShardGroupImage> groups = List.copyOf(image.groups().values());
        if (open.groups() > groups.size())
            return conflict("the cluster has only %s shard groups", groups.size());
        for (ShardGroupImage group : groups.subList(growth.open(), open.groups())) {
            if (!group.primary().bound()
                    || group.activeMembers().size() < image.durability().minActiveMembers())
                return conflict("shard group %s has too few in-sync members", group.id());
        }
        var records = new ArrayList<MetadataRecord>();
        records.add(
                new MetadataRecord.GrowthChanged(
                        growth.withOpen(open.groups(), open.fromMillis())));
        for (ShardGroupImage group : groups.subList(0, growth.open())) {
            if (group.awaitsRestore())
                return conflict("shard group %s is being restored", group.id());
            records.add(
                    new MetadataRecord.PrimaryPromoted(
                            group.id(),
                            group.primary(),
                            group.epoch().next(),
                            group.replicas(),
                            group.floorLsn()));
        }
        return new Decision.Accepted(records);
    }

    static Decision confirm(ClusterImage image, int groups) {
        return onGrowth(
                image,
                (_, growth) -> {
                    if (groups > growth.open())
                        return conflict("only %s shard groups are open", growth.open());
                    return groups <= growth.confirmed()
                            ? Decision.noChange()
                            : changed(growth.withConfirmed(groups));
                });
    }

    private static Decision changed(Growth growth) {
        return Decision.accepted(new MetadataRecord.GrowthChanged(growth));
    }

    private static Decision tooManyGroups() {
        return conflict("a cluster grows to at most %s shard groups", GroupCounts.GROWN_MAX);
    }

    private static Decision onGrowth(
            ClusterImage image, BiFunction<Topology, Growth, Decision> decide) {
        Topology topology = image.topology();
        return topology == null || topology.growth() == null
                ? conflict("this cluster has a fixed number of shard groups")
                : decide.apply(topology, topology.growth());
    }
}
