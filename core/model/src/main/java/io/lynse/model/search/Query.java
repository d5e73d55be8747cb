package io.lynse.model.search;

import io.lynse.model.filter.Condition;
import io.lynse.model.filter.TypedOperator;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

import java.util.OptionalDouble;

/**
 * A nearest-neighbor query.
 *
 * @param vector the query vector, with the collection's dimension and finite elements
 * @param options the search options
 */
public record Query(float[] vector, Options options) {

    /**
     * The options of a search.
     *
     * @param k the maximum number of hits, at least 0
     * @param withFields whether each hit includes its fields
     * @param beam the number of candidates that an approximate index keeps, or 0 for the index's
     *     own setting
     * @param threshold if present, the worst score that a hit may have
     * @param metric the metric for scoring, or null for the collection's metric
     * @param where the filter on the fields of a hit, or null for no filter
     * @param exact whether to score every row, even if an approximate index exists
     */
    public record Options(
            int k,
            boolean withFields,
            int beam,
            OptionalDouble threshold,
            @Nullable Metric metric,
            @Nullable Condition where,
            boolean exact) {
        public Options {
            if (k < 0) throw new IllegalArgumentException("k must not be negative: " + k);
            if (beam < 0) {
                throw new IllegalArgumentException("nprobe must not be negative: " + beam);
            }
        }

        public Options(int k, boolean withFields, int beam) {
            this(k, withFields, beam, OptionalDouble.empty());
        }

        public Options(int k, boolean withFields, int beam, OptionalDouble threshold) {
            this(k, withFields, beam, threshold, null, null, false);
        }

        /** Returns options that bypass approximate indexes. */
        public Options exactly() {
            return new Options(k, withFields, beam, threshold, metric, where, true);
        }

        /**
         * Returns whether an approximate index may be used. A threshold search can have many hits,
         * so it is always exact. So is the search of a tenant.
         */
        public boolean allowsApproximation() {
            return !exact
                    && threshold.isEmpty()
                    && (where == null || !where.calls(TypedOperator.TENANT_IN));
        }

        public Options withK(int other) {
            return new Options(other, withFields, beam, threshold, metric, where, exact);
        }

        public Options withMetric(Metric other) {
            return new Options(k, withFields, beam, threshold, other, where, exact);
        }

        public Options where(@Nullable Condition condition) {
            return new Options(k, withFields, beam, threshold, metric, condition, exact);
        }
    }
}
