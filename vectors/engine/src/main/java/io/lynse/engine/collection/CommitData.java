package io.lynse.engine.collection;

import io.lynse.engine.row.RowCounts;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * The metadata stored in the user data of a Lucene commit.
 *
 * @param flushedLsn the LSN of the last entry that the commit covers
 */
record CommitData(Lsn flushedLsn, RowCounts counts) {

    static final CommitData NONE = new CommitData(Lsn.NONE, RowCounts.NONE);

    private static final String LSN = "lynse.lsn";
    private static final String ROWS = "lynse.rows";
    private static final String TOMBSTONES = "lynse.tombstones";
    private static final String ROWS_EVER = "lynse.rows_ever";
    private static final String LARGEST_INT_ID = "lynse.largest_int_id";
    private static final String HOLDS_TEXT_IDS = "lynse.holds_text_ids";
    private static final String LARGEST_STAMP = "lynse.largest_stamp";

    Map<String, String> toMap() {
        return Map.of(
                LSN, flushedLsn.toString(),
                ROWS, Long.toString(counts.rows()),
                TOMBSTONES, Long.toString(counts.tombstones()),
                ROWS_EVER, Long.toString(counts.rowsEver()),
                LARGEST_INT_ID, Long.toString(counts.largestIntId()),
                HOLDS_TEXT_IDS, Boolean.toString(counts.everHadStringIds()),
                LARGEST_STAMP, Long.toString(counts.largestStamp()));
    }

    /**
     * @throws IllegalArgumentException if a value is missing or impossible
     */
    static CommitData of(Iterable<Map.Entry<String, String>> userData) {
        var values = new HashMap<String, String>();
        userData.forEach(entry -> values.put(entry.getKey(), entry.getValue()));
        return new CommitData(
                new Lsn(parseNumber(values.get(LSN))),
                new RowCounts(
                        parseNumber(values.get(ROWS)),
                        parseNumber(values.get(TOMBSTONES)),
                        parseNumber(values.get(ROWS_EVER)),
                        parseNumber(values.get(LARGEST_INT_ID)),
                        Boolean.parseBoolean(values.get(HOLDS_TEXT_IDS)),
                        parseNumber(values.get(LARGEST_STAMP))));
    }

    private static long parseNumber(@Nullable String value) {
        if (value == null) {
            throw new IllegalArgumentException("the commit was not written by Lynse");
        }
        return Long.parseLong(value);
    }
}
