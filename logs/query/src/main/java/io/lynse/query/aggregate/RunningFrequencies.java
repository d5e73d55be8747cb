package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/** Counts each distinct value, for {@code dc}, {@code values} and {@code mode}. */
final class RunningFrequencies extends RunningState.Invertible {
    private static final int DISTINCT_VALUE_BYTES = 272;

    /** The values with one spelling, such as 7 and "7". */
    private static final class Counted {
        /** The values in the order of {@link GroupValues#isPreferred}. */
        final @Nullable Object[] variants = new Object[3];

        final long[] variantCounts = new long[3];
        Object value;
        long count;

        Counted(Object value) {
            this.value = value;
        }

        void change(Object variant, int difference) {
            int index = variant instanceof String ? 2 : variant instanceof Double ? 1 : 0;
            if (variants[index] == null) variants[index] = variant;
            variantCounts[index] += difference;
            count += difference;
            for (int i = variants.length - 1; i >= 0; i--) {
                if (variantCounts[i] > 0) value = Objects.requireNonNull(variants[i]);
            }
        }
    }

    private static final Comparator<Counted> BY_VALUE =
            (a, b) -> GroupValues.compare(a.value, b.value);
    private static final Comparator<Counted> BY_FREQUENCY =
            Comparator.comparingLong((Counted each) -> -each.count).thenComparing(BY_VALUE);

    private final AggregateCall.Kind kind;
    private final Map<@Nullable Object, Counted> byKey = new HashMap<>();

    /** Null if only the number of the values matters. */
    private final @Nullable NavigableSet<Counted> sorted;

    RunningFrequencies(AggregateCall call, boolean slides, TableMemory memory) {
        super(slides, memory);
        kind = call.kind();
        sorted =
                switch (kind) {
                    case VALUES -> new TreeSet<>(BY_VALUE);
                    case MODE -> new TreeSet<>(BY_FREQUENCY);
                    default -> null;
                };
    }

    @Override
    void change(Object value, int difference) {
        Object key = Values.groupKey(value);
        Counted counted = byKey.get(key);
        if (counted == null) {
            memory.add(DISTINCT_VALUE_BYTES + QueryBudget.sizeOf(key));
            counted = new Counted(value);
            byKey.put(key, counted);
        } else if (sorted != null) {
            sorted.remove(counted);
        }
        counted.change(value, difference);
        if (counted.count == 0) {
            byKey.remove(key);
            memory.add(-DISTINCT_VALUE_BYTES - QueryBudget.sizeOf(key));
        } else if (sorted != null) {
            sorted.add(counted);
        }
    }

    @Override
    public @Nullable Object result() {
        if (kind == AggregateCall.Kind.ESTDC_ERROR) return 0.0;
        if (sorted == null) return (long) byKey.size();
        if (sorted.isEmpty()) return null;
        if (kind == AggregateCall.Kind.MODE) return sorted.first().value;
        return sorted.stream().map(each -> each.value).toList();
    }
}
