package io.lynse.qdrant.service;

import io.lynse.http.inventory.CollectionInventory;
import io.lynse.http.inventory.CollectionOverview;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The points of a collection in each of its shard groups. A shard's id is its position. */
record CollectionSize(String name, List<Shard> shards) {
    /**
     * The part of a collection in one shard group.
     *
     * @param points null if the group did not respond
     */
    record Shard(String group, @Nullable Long points) {}

    /** Returns the collections of a database, sorted by name. Ignores the caller's scope. */
    static List<CollectionSize> list(
            CollectionInventory inventory, String database, Deadline deadline) {
        return inventory.list(deadline).stream()
                .filter(overview -> overview.info().name().database().equals(database))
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
