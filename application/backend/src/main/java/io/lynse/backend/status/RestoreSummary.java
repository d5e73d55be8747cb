package io.lynse.backend.status;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@code restore} object of the cluster status.
 *
 * @param source the restored state as {@code CLUSTER/NAME}, or empty if only groups were restored
 * @param progress describes the running restore; empty if it is complete
 * @param missing describes the data that was left out, because the store had lost it
 * @param dropped describes the collections that were dropped after a restored checkpoint or image
 */
public record RestoreSummary(
        String source,
        String progress,
        List<RestoredGroup> groups,
        List<String> missing,
        List<String> dropped) {
    /**
     * One shard group.
     *
     * @param completeUntil the restored data has every write that was acknowledged before this
     *     time; null if the store had no checkpoint of the group
     */
    public record RestoredGroup(String name, boolean restored, @Nullable Instant completeUntil) {}

    public RestoreSummary {
        groups = List.copyOf(groups);
        missing = List.copyOf(missing);
        dropped = List.copyOf(dropped);
    }

    public void addTo(Map<String, Object> status) {
        boolean complete = progress.isEmpty() && groups.stream().allMatch(RestoredGroup::restored);
        status.put(
                "restore",
                new TreeMap<>(
                        Map.of(
                                "state",
                                complete ? "complete" : "restoring",
                                "source",
                                source,
                                "progress",
                                progress,
                                "missing",
                                missing,
                                "dropped",
                                dropped,
                                "groups",
                                groups.stream().map(RestoreSummary::toJson).toList())));
    }

    private static Map<String, @Nullable Object> toJson(RestoredGroup group) {
        var json = new TreeMap<String, @Nullable Object>();
        json.put("group", group.name());
        json.put("restored", group.restored());
        json.put(
                "complete_until",
                group.completeUntil() == null ? null : group.completeUntil().toString());
        return json;
    }
}
