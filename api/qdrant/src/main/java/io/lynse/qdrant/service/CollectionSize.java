package io.lynse.qdrant.service;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** The points of a collection in each of its shard groups. A shard's id is its position. */
record CollectionSize(String name, List<Shard> shards) {
    /**
     * The part of a collection in one shard group.
     *
     * @param points null if the group did not respond
     */
    record Shard(String group, @Nullable Long points) {}

    /** Returns the selected collections, sorted by name. Ignores the caller's scope. */
    static List<CollectionSize> list(
            CollectionInventory inventory, Predicate<CollectionName> selected, Deadline deadline) {
        List<CollectionInfo> collections =
                inventory.collections().stream()
                        .filter(info -> selected.test(info.name()))
                        .toList();
        return inventory.describe(collections, deadline).stream()
                .map(CollectionSize::of)
                .sorted(Comparator.comparing(CollectionSize::name))
                .toList();
    }

    private static CollectionSize of(CollectionOverview overview) {
        var shards = new ArrayList<Shard>();
        for (String group : overview.groups()) {
            CollectionPart part = overview.parts().get(group);
            shards.add(new Shard(group, part == null ? null : part.liveRows()));
        }
        return new CollectionSize(overview.info().name().collection(), shards);
    }

    /** Returns null if a group did not respond, because a partial sum looks like data loss. */
    @Nullable Long points() {
        long sum = 0;
        for (Shard shard : shards) {
            Long points = shard.points();
            if (points == null) return null;
            sum += points;
        }
        return sum;
    }
}
