package io.lynse.maintenance.retention;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.BlockSummary;
import io.lynse.query.source.StreamSummary;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What retention would delete now.
 *
 * @param cutoffMillis the cutoff of the default retention
 * @param streams the expiring part of each stream, by name
 * @param unavailableGroups the shard groups that are not counted
 */
public record ExpiryPreview(
        long cutoffMillis, Map<String, ExpiringEvents> streams, List<String> unavailableGroups) {

    public record ExpiringEvents(long events, long storedBytes) {
        ExpiringEvents plus(ExpiringEvents other) {
            return new ExpiringEvents(events + other.events, storedBytes + other.storedBytes);
        }
    }

    /** Counts what one cutoff for all streams would delete. */
    static ExpiryPreview read(
            Supplier<List<QueryShard>> shards, long cutoffMillis, Deadline deadline) {
        GroupReads<List<StreamSummary>> reads =
                GroupReads.read(
                        shards, (group, within) -> group.expiring(cutoffMillis, within), deadline);
        var streams = new TreeMap<String, ExpiringEvents>();
        reads.byGroup().values().stream()
                .flatMap(List::stream)
                .forEach(each ->
                        streams.merge(
                                each.name(),
                                new ExpiringEvents(each.events(), each.storedBytes()),
                                ExpiringEvents::plus));
        return new ExpiryPreview(cutoffMillis, streams, reads.unavailableGroups());
    }

    static ExpiryPreview read(
            Supplier<List<QueryShard>> shards, RetentionPlan plan, Deadline deadline) {
        long cutoffMillis = plan.byAge().arrivedBeforeMillis();
        if (plan.settings().rules().isEmpty()) return read(shards, cutoffMillis, deadline);
        GroupReads<List<BlockSummary>> reads =
                GroupReads.read(
                        shards,
                        (group, within) -> group.blocks(NamePatterns.ALL, within),
                        deadline);
        var streams = new TreeMap<String, ExpiringEvents>();
        plan.decide(reads.byGroup()).values().stream()
                .flatMap(change -> change.dropped().stream())
                .forEach(each ->
                        streams.merge(
                                each.stream(),
                                new ExpiringEvents(each.events(), each.storedBytes()),
                                ExpiringEvents::plus));
        return new ExpiryPreview(cutoffMillis, streams, reads.unavailableGroups());
    }

    public ExpiringEvents total() {
        return streams.values().stream().reduce(new ExpiringEvents(0, 0), ExpiringEvents::plus);
    }

    void requireComplete() {
        if (unavailableGroups.isEmpty()) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "nothing was changed, because the events to delete cannot be counted in the"
                                + " shard groups "
                                + String.join(", ", unavailableGroups)
                                + "; start or upgrade their nodes, and try again",
                        GroupReads.GROUP_TIMEOUT));
    }

    public Map<String, Object> toJson() {
        var byStream = new ArrayList<Map<String, Object>>();
        streams.forEach((name, each) ->
                byStream.add(
                        new TreeMap<>(
                                Map.of(
                                        "name",
                                        name,
                                        "events",
                                        each.events,
                                        "stored_bytes",
                                        each.storedBytes))));
        return new TreeMap<>(
                Map.of(
                        "arrived_before",
                        Instant.ofEpochMilli(cutoffMillis).toString(),
                        "events",
                        total().events,
                        "stored_bytes",
                        total().storedBytes,
                        "streams",
                        byStream,
                        "unavailable_groups",
                        unavailableGroups));
    }
}
