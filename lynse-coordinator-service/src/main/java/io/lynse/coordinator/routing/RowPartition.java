package io.lynse.coordinator.routing;

import io.lynse.metadata.BucketTable;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Partitions the rows of a request by shard group. */
public final class RowPartition {

    private RowPartition() {}

    /**
     * The rows for one group.
     *
     * @param rows positions in the request, ascending; never empty
     */
    public record Part(ShardGroupId group, int[] rows) {}

    /** Assigns every row to exactly one part. Groups without rows are omitted. */
    public static List<Part> of(CollectionImage collection, Ids ids) {
        BucketTable table = collection.table();
        if (table.groups().size() == 1 && ids.size() > 0)
            return List.of(
                    new Part(table.groups().getFirst(), IntStream.range(0, ids.size()).toArray()));
        int[] buckets = new BucketHash(collection.name(), table.bucketCount()).bucketsOf(ids);
        var counts = new int[table.groups().size()];
        for (int bucket : buckets) counts[table.groupNumberOf(bucket)]++;
        var rows = new int[counts.length][];
        for (int group = 0; group < counts.length; group++) rows[group] = new int[counts[group]];
        var filled = new int[counts.length];
        for (int row = 0; row < buckets.length; row++) {
            int group = table.groupNumberOf(buckets[row]);
            rows[group][filled[group]++] = row;
        }
        var parts = new ArrayList<Part>();
        for (int group = 0; group < counts.length; group++) {
            if (counts[group] > 0) parts.add(new Part(table.groups().get(group), rows[group]));
        }
        return parts;
    }

    /**
     * Partitions some rows of a request.
     *
     * @param ids the ids of all rows of the request
     * @param rows the positions of the rows to partition, ascending
     */
    public static List<Part> of(CollectionImage collection, Ids ids, int[] rows) {
        if (rows.length == ids.size()) return of(collection, ids);
        return of(collection, ids.pick(rows)).stream()
                .map(part ->
                        new Part(
                                part.group(),
                                Arrays.stream(part.rows()).map(row -> rows[row]).toArray()))
                .toList();
    }

    /** Returns the group that stores a blob. */
    public static ShardGroupId groupOfBlob(CollectionImage collection, String key) {
        return of(collection, idsOfBlob(key)).getFirst().group();
    }

    /** Returns the id by which a blob is routed: its key, as a string id. */
    public static Ids idsOfBlob(String key) {
        return Ids.of(List.of(new RowId.TextId(key)));
    }
}
