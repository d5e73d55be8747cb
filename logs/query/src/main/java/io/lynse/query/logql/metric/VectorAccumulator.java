package io.lynse.query.logql.metric;

import io.lynse.query.logql.label.Labels;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Consumer;

/** Applies a {@link VectorFunction} to one group, and keeps only the samples that it may return. */
sealed interface VectorAccumulator extends PartitionedGroups.State {
    int OBJECT_BYTES = 112;

    /** Passes the result to the consumer. The group is not empty. */
    void emit(Labels group, Consumer<Sample> consumer);

    static VectorAccumulator of(VectorFunction function, int count) {
        if (function.takesCount()) return new Selection(function == VectorFunction.TOPK, count);
        if (function.onlySorts())
            return new Selection(function == VectorFunction.SORT_DESC, Integer.MAX_VALUE);
        return new Reduction(function);
    }

    /** Selects the first samples in the order of their values. */
    final class Selection implements VectorAccumulator {
        private final int sign;
        private final int count;
        private final List<Sample> samples = new ArrayList<>();
        private long bytes = OBJECT_BYTES;

        private Selection(boolean descending, int count) {
            sign = descending ? -1 : 1;
            this.count = count;
        }

        @Override
        public void add(Sample sample) {
            samples.add(sample);
            bytes += sample.bytes();
            if (samples.size() / 2 > count) sortAndTruncate();
        }

        private void sortAndTruncate() {
            // NaN is last in both directions.
            Comparator<Sample> order = Comparator.comparingDouble(sample -> sign * sample.value());
            samples.sort(order.thenComparing(Sample::labels));
            while (samples.size() > count) bytes -= samples.removeLast().bytes();
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public void emit(Labels group, Consumer<Sample> consumer) {
            sortAndTruncate();
            samples.forEach(consumer);
        }
    }

    /** Computes one value. The variance uses Welford's algorithm. */
    final class Reduction implements VectorAccumulator {
        private final VectorFunction function;
        private final DoubleSummaryStatistics values = new DoubleSummaryStatistics();
        private double mean;
        private double squares;

        private Reduction(VectorFunction function) {
            this.function = function;
        }

        @Override
        public void add(Sample sample) {
            double value = sample.value();
            if (Double.isNaN(value)
                    && (function == VectorFunction.MIN || function == VectorFunction.MAX)) return;
            values.accept(value);
            double distance = value - mean;
            mean += distance / (double) values.getCount();
            squares += distance * (value - mean);
        }

        @Override
        public long bytes() {
            return OBJECT_BYTES;
        }

        @Override
        public void emit(Labels group, Consumer<Sample> consumer) {
            double count = (double) values.getCount();
            double value =
                    switch (function) {
                        case SUM -> values.getSum();
                        case AVG -> values.getAverage();
                        case MIN -> values.getMin();
                        case MAX -> values.getMax();
                        case COUNT -> count;
                        case STDDEV -> Math.sqrt(squares / count);
                        case STDVAR -> squares / count;
                        case TOPK, BOTTOMK, SORT, SORT_DESC ->
                                throw new IllegalStateException(function + " selects series");
                    };
            consumer.accept(new Sample(group, count == 0 ? Double.NaN : value));
        }
    }
}
