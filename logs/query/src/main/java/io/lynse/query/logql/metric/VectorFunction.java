package io.lynse.query.logql.metric;

import io.lynse.query.logql.label.Labels;

import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;

/** The functions across the series of one step. */
public enum VectorFunction {
    SUM,
    AVG,
    MIN,
    MAX,
    COUNT,
    STDDEV,
    STDVAR,
    TOPK,
    BOTTOMK,
    SORT,
    SORT_DESC;

    public boolean takesCount() {
        return this == TOPK || this == BOTTOMK;
    }

    public boolean onlySorts() {
        return this == SORT || this == SORT_DESC;
    }

    /** Returns the result for one group, which is not empty. */
    List<Sample> apply(Labels group, List<Sample> samples, int count) {
        if (!takesCount() && !onlySorts()) return List.of(new Sample(group, reduce(samples)));
        int sign = this == TOPK || this == SORT_DESC ? -1 : 1;
        // NaN is last in both directions.
        Comparator<Sample> order = Comparator.comparingDouble(sample -> sign * sample.value());
        return samples.stream()
                .sorted(order.thenComparing(Sample::labels))
                .limit(takesCount() ? count : samples.size())
                .toList();
    }

    private double reduce(List<Sample> samples) {
        DoubleStream values = samples.stream().mapToDouble(Sample::value);
        return switch (this) {
            case SUM -> values.sum();
            case AVG -> values.sum() / samples.size();
            case MIN -> values.filter(value -> !Double.isNaN(value)).min().orElse(Double.NaN);
            case MAX -> values.filter(value -> !Double.isNaN(value)).max().orElse(Double.NaN);
            case COUNT -> samples.size();
            case STDDEV -> Math.sqrt(STDVAR.reduce(samples));
            case STDVAR -> {
                double mean = AVG.reduce(samples);
                yield values.map(value -> (value - mean) * (value - mean)).sum() / samples.size();
            }
            case TOPK, BOTTOMK, SORT, SORT_DESC ->
                    throw new IllegalStateException(this + " selects series");
        };
    }
}
