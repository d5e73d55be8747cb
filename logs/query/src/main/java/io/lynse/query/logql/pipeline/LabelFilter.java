package io.lynse.query.logql.pipeline;

import io.lynse.query.expression.Values;
import io.lynse.query.logql.label.DetectedLevel;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Predicate;

/** A condition on labels. */
public sealed interface LabelFilter extends PipelineStep {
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
        @Override
        public boolean apply(LabeledLine line) {
            return test.test(line.get(name));
        }

        @Override
        public ChunkFilter chunkFilter() {
            return isDerived()
                    ? ChunkFilter.ofRows(row -> apply(new LabeledLine(row)))
                    : ChunkFilter.ofLabel(name, onlyValue, test);
        }

        boolean isDerived() {
            return name.equals(DetectedLevel.LABEL) || LabeledLine.isErrorLabel(name);
        }
    }

    /**
     * Compares a label with a quantity. A line whose label cannot be converted passes with an
     * error.
     */
    record Compare(String name, Conversion conversion, ComparisonOperator operator, double limit)
            implements LabelFilter {
        @Override
        public boolean apply(LabeledLine line) {
            String text = line.find(name);
            if (text == null) return false;
            Double value = conversion.convert(text);
            if (value != null) return operator.accepts(Values.compareNumbers(value, limit));
            line.fail("LabelFilterErr", conversion.failure(name));
            return true;
        }
    }

    record All(List<LabelFilter> operands) implements LabelFilter {
        @Override
        public boolean apply(LabeledLine line) {
            return operands.stream().allMatch(each -> each.apply(line));
        }
    }

    record Any(List<LabelFilter> operands) implements LabelFilter {
        @Override
        public boolean apply(LabeledLine line) {
            return operands.stream().anyMatch(each -> each.apply(line));
        }
    }
}
