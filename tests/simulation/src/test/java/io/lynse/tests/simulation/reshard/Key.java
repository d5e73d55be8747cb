package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.routing.RowPartition;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Identifies a row or a blob of a collection. */
record Key(KeyKind kind, RowId id) implements Comparable<Key> {

    /** Assigns the keys to groups as the coordinators do. */
    static Map<ShardGroupId, List<Key>> partition(CollectionImage collection, List<Key> keys) {
        var byGroup = new LinkedHashMap<ShardGroupId, List<Key>>();
        Ids ids = Ids.of(keys.stream().map(Key::id).toList());
        for (RowPartition.Part part : RowPartition.of(collection, ids))
            byGroup.put(part.group(), Arrays.stream(part.rows()).mapToObj(keys::get).toList());
        return byGroup;
    }

    @Override
    public int compareTo(Key other) {
        return kind != other.kind ? kind.compareTo(other.kind) : RowId.ORDER.compare(id, other.id);
    }

    @Override
    public String toString() {
        return (kind == KeyKind.ROWS ? "row " : "blob ") + id;
    }
}
