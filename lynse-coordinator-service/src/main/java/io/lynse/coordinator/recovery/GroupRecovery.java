package io.lynse.coordinator.recovery;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The recovery of one shard group.
 *
 * @param promotion the group's new members, or null if no member survives and the group stays
 *     unchanged
 * @param complete whether a survivor is known to have every acknowledged write
 */
record GroupRecovery(MetadataRecord.@Nullable PrimaryPromoted promotion, boolean complete) {

    /** Exceeds the number of promotions that only the lost members can have seen. */
    static final long EPOCH_GAP = 1000;

    /**
     * Promotes the survivor with the newest log, and makes the other survivors stale replicas. All
     * other members leave the group. If they stayed, the new primary would overwrite them when they
     * return, although they may have writes that it lacks.
     *
     * @param nextSerial the serial counter of the image that lists the group
     * @param reports the reports of the group's members on the surviving hosts, by URI
     */
    static GroupRecovery decide(
            ShardGroupImage group, long nextSerial, Map<String, MemberLog> reports) {
        var survivors = new TreeMap<String, MemberLog>();
        reports.forEach((uri, log) -> {
            if (log.hasUsableLog() && belongs(group, nextSerial, uri, log)) survivors.put(uri, log);
        });
        if (survivors.isEmpty()) return new GroupRecovery(null, false);
        Epoch seen =
                reports.values().stream()
                        .map(MemberLog::seen)
                        .reduce(group.epoch(), (a, b) -> a.compareTo(b) >= 0 ? a : b);
        Lsn committed =
                Collections.max(survivors.values().stream().map(MemberLog::committed).toList());
        Set<String> inSync =
                group.activeMembers().stream().map(MemberImage::uri).collect(Collectors.toSet());
        // If an intact member has every acknowledged write, a corrupt member's longer log adds
        // none.
        boolean preferIntact =
                seen.equals(group.epoch())
                        && inSync.stream()
                                .map(survivors::get)
                                .anyMatch(log ->
                                        log != null
                                                && log.isIntact()
                                                && log.last().compareTo(committed) >= 0
                                                && log.last().compareTo(group.floorLsn()) >= 0);
        // A serving primary comes first, because the logs are read while it appends to them.
        Map.Entry<String, MemberLog> best =
                Collections.max(
                        survivors.entrySet(),
                        Map.Entry.<String, MemberLog>comparingByValue(
                                        Comparator.comparing((MemberLog log) ->
                                                        log.leads()
                                                                && log.isIntact()
                                                                && log.seen().equals(seen))
                                                .thenComparing(
                                                        log -> preferIntact && log.isIntact())
                                                .thenComparing(
                                                        log -> log.last().compareTo(committed) >= 0)
                                                .thenComparing(MemberLog::lastEpoch)
                                                .thenComparing(MemberLog::last)
                                                .thenComparing(MemberLog::isIntact))
                                .thenComparing(
                                        member -> member.getKey().equals(group.primary().uri()))
                                .thenComparing(member -> inSync.contains(member.getKey())));
        List<ReplicaImage> replicas =
                survivors.entrySet().stream()
                        .filter(member -> !member.getKey().equals(best.getKey()))
                        .map(member -> new ReplicaImage(image(member), ReplicaState.STALE))
                        .toList();
        // A later epoch means that the image's in-sync set is outdated.
        boolean complete =
                seen.equals(group.epoch())
                        && best.getValue().isIntact()
                        && survivors.entrySet().stream()
                                .anyMatch(member ->
                                        inSync.contains(member.getKey())
                                                && member.getValue()
                                                                .last()
                                                                .compareTo(group.floorLsn())
                                                        >= 0);
        return new GroupRecovery(
                new MetadataRecord.PrimaryPromoted(
                        group.id(),
                        image(best),
                        new Epoch(seen.value() + EPOCH_GAP),
                        replicas,
                        Lsn.NONE),
                complete);
    }

    /**
     * A member belongs to the group if the image lists its disk, or if it is newer than the image.
     */
    private static boolean belongs(
            ShardGroupImage group, long nextSerial, String uri, MemberLog log) {
        long serial = HostedUri.serial(HostedUri.parse(uri).orElseThrow().member()).orElse(0);
        return serial >= nextSerial
                || group.members().stream()
                        .anyMatch(member ->
                                member.uri().equals(uri)
                                        && (!member.bound() || member.is(log.node())));
    }

    private static MemberImage image(Map.Entry<String, MemberLog> member) {
        return new MemberImage(member.getKey(), member.getValue().node());
    }
}
