package io.lynse.model.collection;

import java.util.List;

/**
 * The statistics of a collection at one point in time.
 *
 * @param rows the stored rows, including those with a tombstone
 * @param largestIntId the largest integer id, or -1 if there is none
 * @param rowsEver the rows ever inserted, including those removed by compaction
 * @param holdsTextIds whether a string id was ever stored
 * @param fieldNames the sorted field names; empty unless requested
 * @param path the collection's directory on the node; empty for statistics of several groups
 */
public record CollectionStats(
        CollectionInfo info,
        long rows,
        long tombstones,
        long largestIntId,
        long rowsEver,
        boolean holdsTextIds,
        List<String> fieldNames,
        String path) {

    public CollectionStats {
        fieldNames = List.copyOf(fieldNames);
    }

    /**
     * Returns the highest integer id that is considered used, or -1 if there is none. Rows with
     * string ids also use up a number. The next higher id is free.
     */
    public long maxId() {
        return Math.max(largestIntId, rowsEver - 1);
    }

    /** Estimates the heap of one listed field name: the string, its set entry and its encoding. */
    public static long fieldNameBytes(String name) {
        return 128 + 5L * name.length();
    }

    public long live() {
        return rows - tombstones;
    }
}
