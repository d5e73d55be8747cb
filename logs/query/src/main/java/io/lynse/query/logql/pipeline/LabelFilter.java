package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A condition on labels. */
public sealed interface LabelFilter extends PipelineStep {
    @Override
    Set<String> labelsRead();

    @Override
    default boolean dropsLines() {
        return true;
    }

    /**
     * Returns an equivalent filter of unmodified events, or null if the condition needs single
     * rows.
     */
    default @Nullable ChunkFilter chunkFilter() {
        return null;
    }

    /**
     * Tests the text of a label. An absent label is empty.
     *
     * @param onlyValue the only text that passes, if that is known
     */
    record Text(String name, Predicate<String> test, @Nullable String onlyValue)
            implements LabelFilter {
        /** Grafana sends this test for a variable that is set to "All". */
        public static final Predicate<String> ANY_VALUE = _ -> true;

        @Override
        public boolean apply(LabeledLine line) {
            return test.test(line.get(name));
        }

        @Override
        public Set<String> labelsRead() {
            return Set.of(name);
        }

        @Override
        public ChunkFilter chunkFilter() {
            return StoredLabel.inPipeline(name).filter(onlyValue, test);
        }
    }

    /**
     * Tests an address. As in Loki, a line with an error passes, and a line without the label does
     * not.
     *
     * @param condition the test of a label that is not empty
     */
    record Address(Text condition, boolean negated) implements LabelFilter {
        @Override
        public boolean apply(LabeledLine line) {
            if (line.find(LabeledLine.ERROR) != null) return true;
            return "".equals(line.find(condition.name())) ? negated : condition.apply(line);
        }

        @Override
        public Set<String> labelsRead() {
            return condition.labelsRead();
        }

        @Override
        public ChunkFilter chunkFilter() {
            return condition.chunkFilter();
        }
    }

    /**
     * Compares a label with a quantity. A line whose label cannot be converted passes with an
     * error.
     */
    record Compare(String name, Conversion conversion, ComparisonOperator operator, double limit)
            implements LabelFilter {
        static final String ERROR = "LabelFilterErr";

        @Override
        public boolean apply(LabeledLine line) {
            String text = line.find(name);
            if (text == null) return false;
            Double value = conversion.convert(text);
            if (value == null) {
                line.fail(ERROR, conversion.failure(name));
                return true;
            }
            if (value.isNaN()) return operator == ComparisonOperator.NOT_EQUAL;
            return operator.accepts(value < limit ? -1 : value > limit ? 1 : 0);
        }

        @Override
        public Set<String> labelsRead() {
            return Set.of(name);
        }
    }

    /** As in Loki, each operand runs and can set an error, even if an earlier operand is false. */
    record All(List<LabelFilter> operands) implements LabelFilter {
        @Override
        public boolean apply(LabeledLine line) {
            boolean passes = true;
            for (LabelFilter each : operands) passes &= each.apply(line);
            return passes;
        }

        @Override
        public Set<String> labelsRead() {
            return labelsReadBy(operands);
        }
    }

    record Any(List<LabelFilter> operands) implements LabelFilter {
        @Override
        public boolean apply(LabeledLine line) {
            for (LabelFilter each : operands) {
                if (each.apply(line)) return true;
            }
            return false;
        }

        @Override
        public Set<String> labelsRead() {
            return labelsReadBy(operands);
        }
    }

    private static Set<String> labelsReadBy(List<LabelFilter> filters) {
        return filters.stream()
                .flatMap(each -> each.labelsRead().stream())
                .collect(Collectors.toSet());
    }
}
