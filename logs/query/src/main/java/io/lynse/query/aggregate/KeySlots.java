package io.lynse.query.aggregate;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.HashMap;

/**
 * Numbers the combinations of dictionary codes in the group keys of one chunk. Rows with the same
 * slot have the same group, so the group table is searched once per slot instead of once per row.
 */
public final class KeySlots {
    private static final int DIRECT_SLOTS_MAX = 1 << 14;

    private final BitSet rows;
    private int @Nullable [] slots;
    private int count = 1;

    /** Only the given rows get a valid slot. */
    public KeySlots(BitSet rows) {
        this.rows = rows;
    }

    public int count() {
        return count;
    }

    /** Returns the slot of each row. The caller must not modify the array. */
    public int[] slots() {
        if (slots == null) slots = new int[rows.length()];
        return slots;
    }

    /** Splits the slots by one more key, whose codes are from 0 to before {@code codeCount}. */
    public void refine(int codeCount, int[] codes) {
        if ((long) count * codeCount <= DIRECT_SLOTS_MAX) {
            slots = count == 1 ? codes : combine(slots(), codeCount, codes);
            count *= codeCount;
            return;
        }
        int[] previous = slots();
        var refined = new int[previous.length];
        var numbers = new HashMap<Long, Integer>();
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            long combination = (long) previous[row] * codeCount + codes[row];
            refined[row] = numbers.computeIfAbsent(combination, _ -> numbers.size());
        }
        slots = refined;
        count = numbers.size();
    }

    private static int[] combine(int[] slots, int codeCount, int[] codes) {
        var combined = new int[slots.length];
        for (int row = 0; row < slots.length; row++)
            combined[row] = slots[row] * codeCount + codes[row];
        return combined;
    }
}
