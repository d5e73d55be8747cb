package io.lynse.engine.row;

/**
 * The counters of a collection over all applied entries.
 *
 * @param rows the number of stored rows, including tombstoned ones
 * @param rowsEver the number of rows ever inserted, including compacted ones
 * @param largestIntId the largest integer id ever stored or {@linkplain io.lynse.model.copy.UsedIds
 *     inherited}, or -1 if none
 * @param everHadStringIds whether a string id was ever stored
 * @param largestStamp the largest order stamp clock ever stored, or 0 if none
 */
public record RowCounts(
        long rows,
        long tombstones,
        long rowsEver,
        long largestIntId,
        boolean everHadStringIds,
        long largestStamp) {

    public static final RowCounts NONE = new RowCounts(0, 0, 0, -1, false, 0);

    public RowCounts {
        if (tombstones < 0 || tombstones > rows || rows > rowsEver || largestIntId < -1) {
            throw new IllegalArgumentException(
                    "invalid row counts: "
                            + rows
                            + " rows, "
                            + tombstones
                            + " tombstones, "
                            + rowsEver
                            + " ever inserted, largest id "
                            + largestIntId);
        }
    }

    /**
     * Returns a number that no stored integer id exceeds, or -1 for a new collection. It is at
     * least the number of rows ever inserted minus 1, so rows with string ids also use up a number.
     * The next integer is always free.
     */
    public long maxId() {
        return Math.max(largestIntId, rowsEver - 1);
    }

    public long live() {
        return rows - tombstones;
    }
}
