package io.lynse.engine.collection;

import io.lynse.engine.row.RowCounts;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

/** A mutable version of {@link RowCounts}. */
final class RowCounter {

    private long rows;
    private long tombstones;
    private long rowsEver;
    private long largestIntId;
    private boolean holdsTextIds;
    private long largestStamp;

    RowCounter(RowCounts counts) {
        rows = counts.rows();
        tombstones = counts.tombstones();
        rowsEver = counts.rowsEver();
        largestIntId = counts.largestIntId();
        holdsTextIds = counts.everHadStringIds();
        largestStamp = counts.largestStamp();
    }

    RowCounts counts() {
        return new RowCounts(rows, tombstones, rowsEver, largestIntId, holdsTextIds, largestStamp);
    }

    long largestIntId() {
        return largestIntId;
    }

    boolean holdsTextIds() {
        return holdsTextIds;
    }

    void recordInsert(Ids ids, int row) {
        rows++;
        rowsEver++;
        if (ids instanceof Ids.Mixed && ids.get(row) instanceof RowId.TextId) {
            holdsTextIds = true;
        } else {
            largestIntId = Math.max(largestIntId, ids.intAt(row));
        }
    }

    /** Records that a row was permanently removed. */
    void recordRemoval(boolean tombstoned) {
        rows--;
        if (tombstoned) tombstones--;
    }

    /** Records the ids of an earlier generation as if this one had stored them. */
    void inherit(UsedIds used) {
        largestIntId = Math.max(largestIntId, used.maxId());
        holdsTextIds |= used.holdsTextIds();
    }

    void recordStamp(long clock) {
        largestStamp = Math.max(largestStamp, clock);
    }

    void recordTombstoneChange(boolean tombstone) {
        tombstones += tombstone ? 1 : -1;
    }

    /** Records that tombstoned rows were permanently removed. */
    void recordCompaction(long removed) {
        rows -= removed;
        tombstones -= removed;
    }
}
