package io.lynse.metadata;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.version.FormatLevel;

import org.pcollections.OrderedPSet;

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
public record DropRecords(OrderedPSet<CollectionId> ids) {

    public static final DropRecords NONE = new DropRecords(List.of());

    public DropRecords(List<CollectionId> ids) {
        this(OrderedPSet.from(ids));
    }

    /**
     * Returns the number of later drops after which a record expires. All owners must compute the
     * same records, so the number changes only with the format level.
     */
    static int recordsMax(int formatLevel) {
        return formatLevel >= FormatLevel.MANY_COLLECTIONS.number() ? 65_536 : 4096;
    }

    public boolean contains(CollectionId id) {
        return ids.contains(id);
    }

    /** Adds all generations of one change, even if they exceed the limit. */
    public DropRecords with(Set<CollectionId> dropped, int formatLevel) {
        if (dropped.isEmpty()) return this;
        var added = dropped.stream().sorted(Comparator.comparingLong(CollectionId::value)).toList();
        OrderedPSet<CollectionId> all = ids.minusAll(dropped).plusAll(added);
        int kept = Math.max(recordsMax(formatLevel), dropped.size());
        while (all.size() > kept) all = all.minus(all.iterator().next());
        return new DropRecords(all);
    }

    public DropRecords without(Set<CollectionId> kept) {
        return new DropRecords(ids.minusAll(kept));
    }
}
