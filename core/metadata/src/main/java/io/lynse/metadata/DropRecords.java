package io.lynse.metadata;

import io.lynse.model.collection.CollectionId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The latest generations that were dropped. A record is the evidence that lets the leader delete a
 * shard that has missed its drop. The expiry of a record is safe: such a shard is then kept and
 * reported.
 *
 * @param ids oldest first
 */
public record DropRecords(List<CollectionId> ids) {
    public static final DropRecords NONE = new DropRecords(List.of());

    /** A record expires after this many later drops. */
    static final int RECORDS_MAX = 4096;

    public DropRecords {
        ids = List.copyOf(ids);
    }

    public boolean contains(CollectionId id) {
        return ids.contains(id);
    }

    /** Adds all generations of one change, even if they exceed the limit. */
    public DropRecords with(Set<CollectionId> dropped) {
        if (dropped.isEmpty()) return this;
        var all = new ArrayList<>(without(dropped).ids);
        all.addAll(dropped.stream().sorted(Comparator.comparingLong(CollectionId::value)).toList());
        int kept = Math.min(all.size(), Math.max(RECORDS_MAX, dropped.size()));
        return new DropRecords(all.subList(all.size() - kept, all.size()));
    }

    public DropRecords without(Set<CollectionId> kept) {
        return new DropRecords(ids.stream().filter(id -> !kept.contains(id)).toList());
    }
}
