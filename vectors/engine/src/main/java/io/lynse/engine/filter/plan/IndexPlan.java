package io.lynse.engine.filter.plan;

import io.lynse.engine.filter.evaluation.DeadlineChecker;
import io.lynse.engine.inverted.field.FieldIndex;
import io.lynse.engine.inverted.field.TermRanges;

import org.apache.lucene.util.FixedBitSet;

import java.util.Comparator;
import java.util.List;

/**
 * Describes how field indexes narrow a condition to candidate rows in one part. The evaluator
 * decides the candidates that are not certain.
 */
public interface IndexPlan {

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

    /** Returns a lower bound for the number of certain rows, without reading any rows. */
    default long rowsMin() {
        return 0;
    }

    /** Estimates the number of postings that {@link #run} reads. */
    default long cost(int rowCount) {
        return Math.min(rowsMax(), rowCount);
    }

    /** Returns new bit sets, which the caller may modify. */
    RowBounds run(int rowCount, DeadlineChecker deadline);

    /** Returns the rows that have one of the terms, for the whole value or for an element. */
    static IndexPlan anyTerm(FieldIndex index, TermRanges certain, TermRanges possible) {
        TermRanges whole = index.wholeValues();
        var values = new TermLookup(index, certain.and(whole), possible.and(whole), false);
        var elements = new TermLookup(index, certain.andNot(whole), possible.andNot(whole), true);
        return elements.possible().isEmpty() ? values : new Union(List.of(values, elements));
    }

    /** Returns the same candidates, all of which the evaluator must decide. */
    default IndexPlan rechecked() {
        return new Intersection(List.of(this, new Unindexed()));
    }

    /** A condition that no row satisfies. */
    record NoRows() implements IndexPlan {
        @Override
        public long rowsMax() {
            return 0;
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            deadline.spend(rowCount / Long.SIZE);
            return new RowBounds(new FixedBitSet(rowCount), new FixedBitSet(rowCount));
        }
    }

    /** The rows of a part that are not in a plan. */
    record Complement(IndexPlan excluded, int partRows) implements IndexPlan {
        @Override
        public long rowsMax() {
            return partRows - excluded.rowsMin();
        }

        @Override
        public long cost(int rowCount) {
            return excluded.cost(rowCount);
        }

        @Override
        public RowBounds run(int rowCount, DeadlineChecker deadline) {
            RowBounds bounds = excluded.run(rowCount, deadline);
            bounds.certain.flip(0, rowCount);
            bounds.possible.flip(0, rowCount);
            return new RowBounds(bounds.possible, bounds.certain);
        }
    }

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
        public long rowsMin() {
            return ofElements ? 0 : index.count(certain);
        }

        /** The index reads the other rows instead if they are fewer. */
        @Override
        public long cost(int rowCount) {
            return Math.min(rowsMax(), rowCount - rowsMin());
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
                if (recheckCost < plan.cost(rowCount)) {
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
        public long rowsMin() {
            long rows = 0;
            for (IndexPlan plan : plans) rows = Math.max(rows, plan.rowsMin());
            return rows;
        }

        @Override
        public long cost(int rowCount) {
            long postings = 0;
            for (IndexPlan plan : plans) postings += plan.cost(rowCount);
            return Math.min(postings, rowCount);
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
