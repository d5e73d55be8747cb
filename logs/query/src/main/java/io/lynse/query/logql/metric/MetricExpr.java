package io.lynse.query.logql.metric;

import com.google.re2j.Pattern;

import io.lynse.query.logql.pipeline.Conversion;
import io.lynse.query.logql.pipeline.LabelFilter;
import io.lynse.query.logql.pipeline.LogSelection;
import io.lynse.query.logql.pipeline.PipelineStep;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A parsed metric query. */
public sealed interface MetricExpr {
    record Scalar(double value) implements MetricExpr {}

    /** The function {@code vector}. */
    record Constant(double value) implements MetricExpr {}

    /**
     * A function over a window of log lines.
     *
     * @param parameter the quantile, or 0
     * @param steps the pipeline as it is written
     */
    record Range(
            RangeFunction function,
            double parameter,
            List<LabelFilter.Text> selector,
            List<PipelineStep> steps,
            @Nullable Unwrap unwrap,
            long rangeNanos,
            long offsetNanos,
            Grouping grouping)
            implements MetricExpr {
        public LogSelection selection() {
            return new LogSelection(selector, steps);
        }

        public Range groupedBy(Grouping other) {
            return new Range(
                    function, parameter, selector, steps, unwrap, rangeNanos, offsetNanos, other);
        }
    }

    /**
     * The label that supplies the samples.
     *
     * @param filters the filters after {@code unwrap}, which see its error
     */
    record Unwrap(String label, Conversion conversion, LabelFilter filters) {}

    /**
     * A function across series.
     *
     * @param count the first argument of {@code topk} and {@code bottomk}, or 0
     */
    record Aggregate(VectorFunction function, int count, Grouping grouping, MetricExpr operand)
            implements MetricExpr {}

    /** The function {@code label_replace}. */
    record LabelReplace(
            MetricExpr operand, String target, String replacement, String source, Pattern regex)
            implements MetricExpr {}

    /** At most one operand is a scalar. */
    record Binary(
            MetricExpr left,
            Operator operator,
            boolean returnsBool,
            Matching matching,
            MetricExpr right)
            implements MetricExpr {}

    /**
     * How an operator pairs the series of its operands.
     *
     * @param copied the labels that the result takes from the side with one series
     */
    record Matching(Grouping labels, Cardinality cardinality, List<String> copied) {
        public static final Matching DEFAULT =
                new Matching(Grouping.ALL_LABELS, Cardinality.ONE_TO_ONE, List.of());
    }

    enum Cardinality {
        ONE_TO_ONE,
        MANY_TO_ONE,
        ONE_TO_MANY
    }
}
