package io.lynse.query.aggregate;

import java.util.BitSet;
import java.util.HashMap;
import java.util.function.IntUnaryOperator;

/**
 * Numbers the combinations of dictionary codes in the group keys of one chunk. Rows with the same
 * slot have the same group, so the group table is searched once per slot instead of once per row.
 */
final class KeySlots {
    private static final int DIRECT_SLOTS_MAX = 1 << 14;

    private final BitSet rows;
    private final int[] slots;
    private int count = 1;

    KeySlots(BitSet rows) {
        this.rows = rows;
        slots = new int[rows.length()];
    }

    int count() {
        return count;
    }

    int slot(int row) {
        return slots[row];
    }

    /** Splits the slots by one more key, whose codes are from 0 to before {@code codeCount}. */
    void refine(int codeCount, IntUnaryOperator codeOfRow) {
        if ((long) count * codeCount <= DIRECT_SLOTS_MAX) {
            for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1))
                slots[row] = slots[row] * codeCount + codeOfRow.applyAsInt(row);
            count *= codeCount;
            return;
        }
        var numbers = new HashMap<Long, Integer>();
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            long combination = (long) slots[row] * codeCount + codeOfRow.applyAsInt(row);
            slots[row] = numbers.computeIfAbsent(combination, _ -> numbers.size());
        }
        count = numbers.size();
    }
}
