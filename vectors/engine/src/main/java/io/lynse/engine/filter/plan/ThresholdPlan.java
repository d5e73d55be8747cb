package io.lynse.engine.filter.plan;

import io.lynse.engine.filter.evaluation.DeadlineChecker;

import org.apache.lucene.util.FixedBitSet;

import java.util.List;

/**
 * The rows that are in at least {@code count} of the plans. The count is from 1 to their number.
 */
record ThresholdPlan(int count, List<IndexPlan> plans, long rowsMax) implements IndexPlan {

    ThresholdPlan(int count, List<IndexPlan> plans) {
        // A match remains in one of the plans if any count - 1 of them are omitted.
        this(
                count,
                plans,
                plans.stream()
                        .mapToLong(IndexPlan::rowsMax)
                        .sorted()
                        .limit(plans.size() - count + 1L)
                        .sum());
    }

    @Override
    public RowBounds run(int rowCount, DeadlineChecker deadline) {
        var certain = new Counters(rowCount, count);
        var possible = new Counters(rowCount, count);
        for (IndexPlan plan : plans) {
            deadline.spend(rowCount);
            RowBounds next = plan.run(rowCount, deadline);
            certain.increment(next.certain());
            possible.increment(next.possible());
        }
        return new RowBounds(certain.overflowed, possible.overflowed);
    }

    /** One binary counter per row, with a bit set per digit. It overflows at the threshold. */
    private static final class Counters {
        final FixedBitSet overflowed;
        private final FixedBitSet[] digits;

        Counters(int rowCount, int threshold) {
            overflowed = new FixedBitSet(rowCount);
            digits = new FixedBitSet[Integer.SIZE - Integer.numberOfLeadingZeros(threshold - 1)];
            int initial = (1 << digits.length) - threshold;
            for (int i = 0; i < digits.length; i++) {
                digits[i] = new FixedBitSet(rowCount);
                if ((initial & (1 << i)) != 0) digits[i].set(0, rowCount);
            }
        }

        /** Adds one to the given rows, and overwrites the argument with the carry. */
        void increment(FixedBitSet rows) {
            for (FixedBitSet digit : digits) {
                digit.xor(rows);
                rows.andNot(digit);
            }
            overflowed.or(rows);
        }
    }
}
