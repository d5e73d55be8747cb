package io.lynse.coordinator.recovery;

import io.lynse.coordinator.failover.ReshardingLoss;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan for rebuilding the metadata from the surviving hosts. It is a pure function of the
 * findings.
 *
 * <p>The new Raft group has one voter, so it either exists or does not, and an interrupted recovery
 * can start again. The cluster adds the other voters as usual.
 *
 * @param image the first image of the new Raft group
 * @param voter the URI of the new voter, or null if no host survives
 * @param refusals the reasons not to recover; empty if the recovery may proceed
 * @param losses the acknowledged data that the recovery may give up, which an operator must accept
 * @param notes the changes and the remaining steps, for the operator
 */
record SurvivorPlan(
        ClusterImage image,
        @Nullable String voter,
        List<String> refusals,
        List<String> losses,
        List<String> notes) {

    SurvivorPlan {
        refusals = List.copyOf(refusals);
        losses = List.copyOf(losses);
        notes = List.copyOf(notes);
    }

    /** Returns the newest of a known image and the survivors' caches and Raft logs. */
    static ClusterImage newestImage(ClusterImage known, Collection<HostFinding> findings) {
        return findings.stream()
                .flatMap(finding ->
                        finding instanceof HostFinding.Survivor survivor
                                ? Stream.concat(
                                        Stream.ofNullable(survivor.cached()),
                                        Stream.ofNullable(survivor.logged()))
                                : Stream.empty())
                .filter(image -> image.clusterId().equals(known.clusterId()))
                .reduce(known, (best, next) -> next.metaEpoch() > best.metaEpoch() ? next : best);
    }

    /** Returns the URIs of a group's in-sync members on surviving hosts that did not respond. */
    static List<String> unresponsiveMembers(
            ShardGroupImage group, Map<String, HostFinding> findings) {
        return group.activeMembers().stream()
                .filter(MemberImage::bound)
                .map(MemberImage::uri)
                .filter(uri ->
                        findings.get(uri.substring(0, uri.lastIndexOf('/')))
                                        instanceof HostFinding.Survivor host
                                && !host.members().containsKey(uri))
                .toList();
    }

    /**
     * Makes the plan.
     *
     * @param base the result of {@link #newestImage}
     * @param findings the finding for each host of that image, by host URI
     * @param seeds the URIs of the configured seeds
     * @param nowMillis the event time from which Loki entries use a group that the recovery opens
     */
    static SurvivorPlan decide(
            ClusterImage base,
            Map<String, HostFinding> findings,
            Set<String> seeds,
            long nowMillis) {
        Topology topology = Objects.requireNonNull(base.topology());
        var refusals = new ArrayList<String>();
        var losses = new ArrayList<String>();
        var notes = new ArrayList<String>();
        var survivors = new LinkedHashMap<HostImage, HostFinding.Survivor>();
        int ingestHosts = 0;
        for (HostImage host : topology.hosts().values()) {
            HostFinding finding = Objects.requireNonNull(findings.get(host.uri()));

            if (finding instanceof HostFinding.Survivor survivor) survivors.put(host, survivor);
            if (finding instanceof HostFinding.Unusable(String reason))
                refusals.add("Node " + host.name() + " " + reason + ".");
            if (!(finding instanceof HostFinding.Lost)
                    && host.has(HostRole.INGEST)
                    && !host.draining()) ingestHosts++;
        }
        if (survivors.isEmpty()) {
            refusals.add(
                    "No node of the cluster responds with its data. Start the surviving nodes with"
                            + " their data_dir, and run the command while they are running.");
        }
        if (hasQuorum(survivors.values())) {
            refusals.add(
                    "A quorum of the metadata voters still has the metadata, so no recovery is"
                        + " needed. Check lynse status. If the voters have no leader, restart them"
                        + " and make sure that they can reach each other.");
        }

        // Without a survivor, an open group would fail every log query. A forming one is formed
        // again.
        boolean formingSurvives =
                base.formingGroups().stream()
                        .anyMatch(group -> !reportsOf(group, survivors.values()).isEmpty());
        ClusterImage image = formingSurvives ? base.withAllGroupsOpen(nowMillis) : base;
        for (ShardGroupImage group : image.formingGroups())
            notes.add(
                    "Group %s was being added, and no member survives. It starts empty."
                            .formatted(group.id()));
        for (ShardGroupImage group : image.openGroups()) {
            Map<String, MemberLog> reports = reportsOf(group, survivors.values());
            GroupRecovery recovery = GroupRecovery.decide(group, topology.nextSerial(), reports);
            MetadataRecord.PrimaryPromoted promotion = recovery.promotion();
            for (String member : unresponsiveMembers(group, findings)) {
                String cause =
                        "The in-sync member "
                                + member
                                + " does not respond, although its node is running. It may still be"
                                + " replaying its log. Run the command again when the node has"
                                + " logged 'member opened' for it.";
                // Without a promotion, the member stays in its group.
                if (promotion == null) notes.add(cause);
                else
                    refusals.add(
                            cause
                                    + " If the member never opens, stop that node and keep its"
                                    + " data_dir, so that the node counts as lost.");
            }
            if (promotion == null) {
                notes.add(
                        ("Group %s: no member survives, so the group stays unavailable. Start a"
                             + " node that has one of its members, and use 'lynse cluster"
                             + " force-promote' if the group gets no primary. Otherwise use 'lynse"
                             + " cluster restore-group %s'.")
                                .formatted(group.id(), group.id()));
                continue;
            }
            image = image.apply(promotion);
            notes.add(
                    "Group %s: %s becomes the primary; surviving members: %d of %d."
                            .formatted(
                                    group.id(),
                                    promotion.primary().uri(),
                                    promotion.others().size() + 1,
                                    group.members().size()));
            if (!recovery.complete()) {
                losses.add(
                        "Group "
                                + group.id()
                                + " has no intact survivor that is known to be in sync, so its"
                                + " latest acknowledged writes may be missing."
                                + Stream.of(
                                                ReshardingLoss.affectedCollections(
                                                        base, group.id()),
                                                ReshardingLoss.ofPromotion(base, group.id()),
                                                ReshardingLoss.ofMetadataRecovery(base, group.id()))
                                        .flatMap(Optional::stream)
                                        .map(sentence -> " " + sentence + ".")
                                        .collect(Collectors.joining()));
            }
            if (reports.values().stream()
                    .anyMatch(log -> log.largestCollectionId() >= base.nextCollectionId())) {
                losses.add(
                        "Group "
                                + group.id()
                                + " stores a collection that is newer than the surviving metadata."
                                + (base.recordsDrops()
                                        ? " Its shards are kept, but not served."
                                        : " The recovery drops that collection.")
                                + " If it is the result of a"
                                + " resharding, the collection loses the writes since the switch,"
                                + " or all its rows if the old shards were dropped. Start a node"
                                + " with newer metadata, or copy the data directories first.");
            }
        }

        int minimum = base.durability().minActiveMembers();
        List<String> lostWithData =
                topology.hostsWith(HostRole.INGEST).stream()
                        .filter(host -> !survivors.containsKey(host))
                        .map(HostImage::name)
                        .toList();
        // The survivors cannot know whether they were removed from an in-sync set after their last
        // image.
        if (lostWithData.size() >= minimum) {
            losses.add(
                    "The lost nodes ("
                            + String.join(", ", lostWithData)
                            + ") could acknowledge writes without the survivors. If they ran while"
                            + " the survivors were down or cut off, the writes of that time are"
                            + " lost.");
        }
        int achievable = Math.max(1, ingestHosts);
        if (achievable < minimum) {
            image = image.apply(new MetadataRecord.MinActiveMembersSet(achievable));
            notes.add(
                    "min_active_members is lowered from %d to %d, so that the survivors accept writes. After you have added nodes, run 'lynse cluster set-min-active-members %d'."
                            .formatted(minimum, achievable, minimum));
        }
        // A waiting node looks for the voters among its seeds. A voter without the role hands over
        // to a meta node.
        HostImage voter =
                survivors.keySet().stream()
                        .max(
                                Comparator.comparing((HostImage host) -> seeds.contains(host.uri()))
                                        .thenComparing(host -> host.has(HostRole.META)))
                        .orElse(null);
        if (voter != null)
            notes.add(
                    "Node "
                            + voter.name()
                            + " becomes the only metadata voter. The cluster adds voters when meta"
                            + " nodes join.");
        return new SurvivorPlan(
                withNewLease(withNewerIds(image, survivors.values()).recovered()),
                voter == null ? null : voter.uri(),
                refusals,
                losses,
                notes);
    }

    /** Skips the survivors' collection ids, because a lost skip can exceed the recovery gap. */
    private static ClusterImage withNewerIds(
            ClusterImage image, Collection<HostFinding.Survivor> survivors) {
        long largest =
                survivors.stream()
                        .flatMap(survivor -> survivor.members().values().stream())
                        .mapToLong(MemberLog::largestCollectionId)
                        .reduce(0, Math::max);
        return image.recordsDrops() && largest >= image.nextCollectionId()
                ? image.apply(new MetadataRecord.CollectionIdsSkipped(largest + 1))
                : image;
    }

    /**
     * A cache has no lease, but running coordinators ignore a lease that is older than the one they
     * have seen. The version exceeds every earlier lease epoch, because each recovery advances it.
     */
    private static ClusterImage withNewLease(ClusterImage recovered) {
        var epoch =
                new LeaseEpoch(Math.max(recovered.lease().epoch().value(), recovered.metaEpoch()));
        return recovered.apply(new MetadataRecord.LeaseChanged(new LeaseImage(epoch, null, 0)));
    }

    /** Only the newest membership counts, because removed voters keep their old logs. */
    private static boolean hasQuorum(Collection<HostFinding.Survivor> survivors) {
        OwnerState newest =
                survivors.stream()
                        .filter(survivor -> survivor.logged() != null)
                        .max(
                                Comparator.comparingLong((HostFinding.Survivor survivor) ->
                                                Objects.requireNonNull(survivor.logged())
                                                        .metaEpoch())
                                        .thenComparingLong(survivor -> survivor.owner().term())
                                        .thenComparingLong(survivor -> survivor.owner().applied()))
                        .map(HostFinding.Survivor::owner)
                        .orElse(null);
        if (newest == null) return false;
        Set<NodeId> present =
                survivors.stream()
                        .map(HostFinding.Survivor::owner)
                        .filter(owner -> owner.raftGroup().equals(newest.raftGroup()))
                        .map(OwnerState::node)
                        .collect(Collectors.toSet());
        long voters =
                newest.owners().stream().filter(owner -> present.contains(owner.node())).count();
        // A voter with a leader proves a quorum that this command cannot reach.
        return voters > newest.owners().size() / 2
                || (newest.isOwner() && !newest.closed() && newest.leader() != null);
    }

    private static Map<String, MemberLog> reportsOf(
            ShardGroupImage group, Collection<HostFinding.Survivor> survivors) {
        return survivors.stream()
                .flatMap(survivor -> survivor.members().entrySet().stream())
                .filter(member -> member.getKey().contains("/" + group.id() + "-"))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
