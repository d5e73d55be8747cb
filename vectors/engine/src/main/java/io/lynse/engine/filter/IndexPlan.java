package io.lynse.engine.filter;

import io.lynse.engine.fieldindex.FieldIndex;
import io.lynse.engine.fieldindex.TermRanges;

import org.apache.lucene.util.FixedBitSet;

import java.util.Comparator;
import java.util.List;

/**
 * Describes how field indexes narrow a condition to candidate rows in one part. The evaluator
 * decides the candidates that are not certain.
 */
interface IndexPlan {

    /** Evaluating one row takes as long as reading this many rows from an index. */
    int POSTINGS_PER_RECHECK = 100;

    /**
     * The result of a plan.
     *
     * @param certain rows that are known to match
     * @param possible a superset of the matching rows
     */
    record RowBounds(FixedBitSet certain, FixedBitSet possible) {}

    /** Returns an upper bound for the number of candidates, without reading any rows. */
    long rowsMax();

    /** Returns new bit sets, which the caller may modify. */
    RowBounds run(int rowCount, DeadlineChecker deadline);

    /** A condition that no index can answer. Every row is a candidate. */
    record Unindexed() implements IndexPlan {
        @Override
        public long rowsMax() {
            return Integer.MAX_VALUE;
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            var all = new FixedBitSet(rowCount);
            all.set(0, rowCount);
            return new RowBounds(new FixedBitSet(rowCount), all);
        }
    }

    /**
     * The rows that have one of the given terms.
     *
     * @param possible a superset of {@code certain}
     * @param ofElements whether the terms describe array elements, of which a row can have several
     */
    record TermLookup(FieldIndex index, TermRanges certain, TermRanges possible, boolean ofElements)
            implements IndexPlan {
        @Override
        public long rowsMax() {
            return index.count(possible);
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            deadline.spend(rowCount);
            FixedBitSet certainRows = index.rows(certain);
            FixedBitSet possibleRows = index.rows(possible.andNot(certain));
            possibleRows.or(certainRows);
            return new RowBounds(certainRows, possibleRows);
        }
    }

    /** The rows of one plan that are not in another. */
    record Difference(IndexPlan included, IndexPlan excluded) implements IndexPlan {
        @Override
        public long rowsMax() {
            return included.rowsMax();
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            RowBounds result = included.run(rowCount, deadline);
            RowBounds removed = excluded.run(rowCount, deadline);
            result.certain.andNot(removed.possible);
            result.possible.andNot(removed.certain);
            return result;
        }
    }

    /** The rows that are in all of the plans. The most selective plan runs first. */
    record Intersection(List<IndexPlan> plans) implements IndexPlan {
        public Intersection {
            plans = plans.stream().sorted(Comparator.comparingLong(IndexPlan::rowsMax)).toList();
        }

        @Override
        public long rowsMax() {
            return plans.getFirst().rowsMax();
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            RowBounds result = plans.getFirst().run(rowCount, deadline);
            for (IndexPlan plan : plans.subList(1, plans.size())) {
                long recheckCost = (long) result.possible.cardinality() * POSTINGS_PER_RECHECK;
                if (recheckCost < Math.min(plan.rowsMax(), rowCount)) {
                    result.certain.clear();
                    break;
                }
                RowBounds next = plan.run(rowCount, deadline);
                result.certain.and(next.certain);
                result.possible.and(next.possible);
            }
            return result;
        }
    }

    /** The rows that are in any of the plans. */
    record Union(List<IndexPlan> plans, long rowsMax) implements IndexPlan {
        Union(List<IndexPlan> plans) {
            this(List.copyOf(plans), plans.stream().mapToLong(IndexPlan::rowsMax).sum());
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            RowBounds result = plans.getFirst().run(rowCount, deadline);
            for (IndexPlan plan : plans.subList(1, plans.size())) {
                RowBounds next = plan.run(rowCount, deadline);
                result.certain.or(next.certain);
                result.possible.or(next.possible);
            }
            return result;
        }
    }
}
