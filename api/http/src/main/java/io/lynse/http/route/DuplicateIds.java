package io.lynse.http.route;

import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;

/** Finds duplicate ids in a batch. */
final class DuplicateIds {

    private DuplicateIds() {}

    /**
     * Returns the first repeated id, or null if all ids are distinct. Ascending ids, the common
     * case, need only one pass.
     */
    static @Nullable RowId find(Ids ids) {
        return switch (ids) {
            case Ids.Range _ -> null;
            case Ids.Ints(long[] values) -> isAscending(values) ? null : find(values);
            case Ids.Mixed mixed -> {
                var seen = new HashSet<RowId>(mixed.size() * 2);
                yield mixed.values().stream().filter(id -> !seen.add(id)).findFirst().orElse(null);
            }
        };
    }

    private static boolean isAscending(long[] values) {
        for (int i = 1; i < values.length; i++) {
            if (values[i] <= values[i - 1]) return false;
        }
        return true;
    }

    /**
     * Uses open addressing in a table that is at most half full. Empty slots hold -1, which is not
     * a valid id.
     */
    private static @Nullable RowId find(long[] values) {
        int mask = (Integer.highestOneBit(Math.max(values.length, 1)) << 2) - 1;
        long[] table = new long[mask + 1];
        java.util.Arrays.fill(table, -1);
        for (long value : values) {
            int slot = (int) (value * 0x9E37_79B9_7F4A_7C15L >>> 40) & mask;
            while (table[slot] != -1) {
                if (table[slot] == value) return RowId.of(value);
                slot = (slot + 1) & mask;
            }
            table[slot] = value;
        }
        return null;
    }
}
