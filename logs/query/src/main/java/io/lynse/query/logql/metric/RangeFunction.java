package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.syntax.AggregateCall;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/** The functions over the samples of one series in one window. */
public enum RangeFunction {
    COUNT_OVER_TIME,
    RATE,
    BYTES_OVER_TIME,
    BYTES_RATE,
    ABSENT_OVER_TIME,
    RATE_COUNTER,
    SUM_OVER_TIME,
    AVG_OVER_TIME,
    MIN_OVER_TIME,
    MAX_OVER_TIME,
    FIRST_OVER_TIME,
    LAST_OVER_TIME,
    STDVAR_OVER_TIME,
    STDDEV_OVER_TIME,
    QUANTILE_OVER_TIME;

    public boolean acceptsUnwrap() {
        return this != COUNT_OVER_TIME && !measuresBytes();
    }

    public boolean needsUnwrap() {
        return acceptsUnwrap() && this != RATE && this != ABSENT_OVER_TIME;
    }

    public boolean acceptsGrouping() {
        return needsUnwrap() && this != SUM_OVER_TIME && this != RATE_COUNTER;
    }

    boolean measuresBytes() {
        return this == BYTES_OVER_TIME || this == BYTES_RATE;
    }

    /** Returns whether the result is NaN only if all samples are. */
    boolean ignoresNaN() {
        return this == MIN_OVER_TIME || this == MAX_OVER_TIME;
    }

    boolean needsVariance() {
        return this == STDVAR_OVER_TIME || this == STDDEV_OVER_TIME;
    }

    /** Returns whether the sum over several series equals the function of their merged samples. */
    boolean isAdditive() {
        return this == COUNT_OVER_TIME || this == RATE || this == SUM_OVER_TIME || measuresBytes();
    }

    /** Returns what the shards compute for each pane. */
    AggregateCall.Kind partial() {
        return switch (this) {
            case MIN_OVER_TIME -> AggregateCall.Kind.MIN;
            case MAX_OVER_TIME -> AggregateCall.Kind.MAX;
            case FIRST_OVER_TIME -> AggregateCall.Kind.EARLIEST;
            case LAST_OVER_TIME -> AggregateCall.Kind.LATEST;
            case QUANTILE_OVER_TIME, RATE_COUNTER -> AggregateCall.Kind.LIST;
            default -> AggregateCall.Kind.SUM;
        };
    }

    /**
     * @param panes the panes of one window in time order, at least one
     */
    double apply(List<Pane> panes, double seconds, double parameter) {
        QueryWork.count(8L * panes.size());
        return switch (this) {
            case COUNT_OVER_TIME, BYTES_OVER_TIME, SUM_OVER_TIME, ABSENT_OVER_TIME ->
                    partials(panes).sum();
            case RATE, BYTES_RATE -> partials(panes).sum() / seconds;
            case AVG_OVER_TIME -> partials(panes).sum() / count(panes);
            case MIN_OVER_TIME -> numbers(panes).min().orElse(Double.NaN);
            case MAX_OVER_TIME -> numbers(panes).max().orElse(Double.NaN);
            case FIRST_OVER_TIME -> panes.getFirst().value();
            case LAST_OVER_TIME -> panes.getLast().value();
            case STDVAR_OVER_TIME -> variance(panes);
            case STDDEV_OVER_TIME -> Math.sqrt(variance(panes));
            case QUANTILE_OVER_TIME -> quantile(samples(panes), parameter);
            case RATE_COUNTER -> increase(samples(panes)) / seconds;
        };
    }

    private static DoubleStream partials(List<Pane> panes) {
        return panes.stream().mapToDouble(Pane::value);
    }

    private static DoubleStream numbers(List<Pane> panes) {
        return partials(panes).filter(value -> !Double.isNaN(value));
    }

    private static long count(List<Pane> panes) {
        return panes.stream().mapToLong(Pane::count).sum();
    }

    private static double[] samples(List<Pane> panes) {
        for (Pane pane : panes) QueryWork.count((long) QueryWork.ITEM_STEPS * pane.values().size());
        return panes.stream()
                .flatMap(pane -> pane.values().stream())
                .mapToDouble(value -> ((Number) value).doubleValue())
                .toArray();
    }

    private static double variance(List<Pane> panes) {
        double mean = partials(panes).sum() / count(panes);
        double squares = 0;
        for (Pane pane : panes) {
            double distance = pane.value() / pane.count() - mean;
            squares += pane.count() * (pane.variance() + distance * distance);
        }
        return squares / count(panes);
    }

    private static double quantile(double[] samples, double quantile) {
        if (quantile < 0) return Double.NEGATIVE_INFINITY;
        if (quantile > 1) return Double.POSITIVE_INFINITY;
        Arrays.sort(samples);
        // Java sorts NaN last, and Loki sorts it first.
        int numbers = samples.length;
        while (numbers > 0 && Double.isNaN(samples[numbers - 1])) numbers--;
        double rank = quantile * (samples.length - 1);
        double weight = rank - Math.floor(rank);
        int below = (int) rank - (samples.length - numbers);
        if (below < 0) return Double.NaN;
        if (weight == 0) return samples[below];
        return samples[below] * (1 - weight) + samples[below + 1] * weight;
    }

    /** A counter that decreases has restarted from zero. */
    private static double increase(double[] samples) {
        double increase = 0;
        for (int i = 1; i < samples.length; i++)
            increase += samples[i] < samples[i - 1] ? samples[i] : samples[i] - samples[i - 1];
        return increase;
    }
}
