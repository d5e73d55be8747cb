package io.lynse.backend.status;

import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.index.IndexMode;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * A collection and what its shard groups reported about it.
 *
 * @param groups the names of all groups that store the collection
 * @param parts the reports by group name; a group without a report is unavailable
 */
public record CollectionOverview(
        CollectionInfo info, List<String> groups, Map<String, CollectionPart> parts) {
    public CollectionOverview {
        groups = List.copyOf(groups);
        parts = Map.copyOf(parts);
    }

    /** Returns the rows including the deleted ones, or empty if a group is unavailable. */
    public OptionalLong storedRows() {
        return parts.size() < groups.size()
                ? OptionalLong.empty()
                : OptionalLong.of(sum(CollectionPart::rows));
    }

    /** Totals are null if a group is unavailable, because a partial sum looks like data loss. */
    public Map<String, @Nullable Object> toJson() {
        List<String> unavailable = groups.stream().filter(g -> !parts.containsKey(g)).toList();
        boolean complete = unavailable.isEmpty();
        IndexMode mode = info.indexMode();
        long rowBytes = (long) info.dimension() * info.elementType().bytes();
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("database", info.name().database());
        json.put("name", info.name().collection());
        json.put("description", info.description());
        json.put("dim", info.dimension());
        json.put("dtype", info.elementType().text());
        json.put("rows", complete ? sum(CollectionPart::liveRows) : null);
        json.put("deleted_rows", complete ? sum(CollectionPart::tombstones) : null);
        json.put("vector_bytes", complete ? sum(CollectionPart::rows) * rowBytes : null);
        json.put("index_mode", (mode == null ? IndexMode.DEFAULT : mode).text());
        json.put("index_state", complete ? indexPhase().text() : null);
        json.put("unindexed_rows", complete ? sum(CollectionPart::unindexedRows) : null);
        json.put("index_problem", indexProblem());
        json.put("groups", groups.stream().map(this::groupJson).toList());
        json.put("unavailable_groups", unavailable);
        return json;
    }

    private Map<String, @Nullable Object> groupJson(String group) {
        CollectionPart part = parts.get(group);
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("group", group);
        json.put("rows", part == null ? null : part.liveRows());
        return json;
    }

    private long sum(ToLongFunction<CollectionPart> count) {
        return parts.values().stream().mapToLong(count).sum();
    }

    private CollectionPart.IndexPhase indexPhase() {
        return parts.values().stream()
                .map(CollectionPart::indexPhase)
                .min(Comparator.naturalOrder())
                .orElse(CollectionPart.IndexPhase.EXACT);
    }

    private @Nullable String indexProblem() {
        for (String group : groups) {
            CollectionPart part = parts.get(group);
            if (part != null && part.indexProblem() != null) return part.indexProblem();
        }
        return null;
    }
}
