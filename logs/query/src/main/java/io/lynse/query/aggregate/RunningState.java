package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;

/**
 * The state of one aggregate in one group, whose result is read after every row. No operation takes
 * time in proportion to the number of rows, unless the result has that size. Not thread-safe.
 */
interface RunningState {
    /** Adds the argument of the next row. */
    void add(@Nullable Object value, RowTime time);

    /** Removes the oldest row. The state must have been created for a sliding window. */
    void removeOldest();

    @Nullable Object result();

    static RunningState of(AggregateCall call, boolean slides, TableMemory memory) {
        AccumulatorKind kind = AccumulatorKind.of(call.kind());
        return switch (kind) {
            case PERCENTILES, EXACT_PERCENTILES ->
                    new RunningPercentile(call.percentile(), slides, memory);
            case DISTINCT_COUNT, VALUES, MODE -> new RunningFrequencies(call, slides, memory);
            case LIST -> new Listed(memory);
            case EXAMPLE,
                    LABEL_SETS,
                    COUNT,
                    SUM,
                    SUM_OF_SQUARES,
                    EXTREMES,
                    VARIANCE,
                    EARLIEST,
                    LATEST,
                    FIRST,
                    LAST,
                    RATE ->
                    slides
                            ? new SlidingAccumulator(call, memory)
                            : new Cumulative(call, kind, kind.create(memory));
        };
    }

    /** An accumulator of constant size, for all rows so far. */
    record Cumulative(AggregateCall call, AccumulatorKind kind, Accumulator accumulator)
            implements RunningState {
        @Override
        public void add(@Nullable Object value, RowTime time) {
            kind.addTo(accumulator, value, time);
        }

        @Override
        public void removeOldest() {
            throw new IllegalStateException("the window does not slide");
        }

        @Override
        public @Nullable Object result() {
            return accumulator.result(call);
        }
    }

    /** A state that can add and remove single values, and keeps the window's values to do so. */
    abstract class Invertible implements RunningState {
        private static final int ROW_BYTES = 16;

        final TableMemory memory;
        private final @Nullable ArrayDeque<List<Object>> window;

        Invertible(boolean slides, TableMemory memory) {
            this.memory = memory;
            window = slides ? new ArrayDeque<>(1) : null;
        }

        /** Changes the number of a value's occurrences by 1 or -1. */
        abstract void change(Object value, int difference);

        @Override
        public final void add(@Nullable Object value, RowTime time) {
            List<Object> elements = Multivalues.elements(value);
            if (window != null) {
                memory.add(ROW_BYTES + QueryBudget.sizeOf(elements));
                window.addLast(elements);
            }
            for (Object element : elements) change(element, 1);
        }

        @Override
        public final void removeOldest() {
            List<Object> elements = Objects.requireNonNull(window).removeFirst();
            memory.add(-ROW_BYTES - QueryBudget.sizeOf(elements));
            for (Object element : elements) change(element, -1);
        }
    }

    /** The state of {@code list}. */
    final class Listed extends Invertible {
        private final ArrayDeque<Object> values = new ArrayDeque<>(1);

        Listed(TableMemory memory) {
            // The window's rows account for the memory of the values.
            super(true, memory);
        }

        @Override
        void change(Object value, int difference) {
            if (difference > 0) values.addLast(value);
            else values.removeFirst();
        }

        @Override
        public @Nullable Object result() {
            return values.isEmpty() ? null : List.copyOf(values);
        }
    }
}
