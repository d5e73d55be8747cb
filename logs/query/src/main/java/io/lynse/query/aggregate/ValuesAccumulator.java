package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/** Collects the distinct values. Only the memory budget limits their number. */
final class ValuesAccumulator implements Accumulator {
    private static final int ENTRY_BYTES = 96;

    private final TableMemory memory;
    private final Map<@Nullable Object, Object> valuesByKey = new HashMap<>();

    ValuesAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        Object key = Values.groupKey(value);
        Object known = valuesByKey.putIfAbsent(key, value);
        if (known == null) memory.add(ENTRY_BYTES + QueryBudget.sizeOf(key));
        else if (GroupValues.isPreferred(value, known)) valuesByKey.put(key, value);
    }

    @Override
    public void write(ValueOutput out) {
        out.writeValues(valuesByKey.values());
    }

    @Override
    public void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--) add(in.readValue(), RowTime.UNUSED);
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        if (valuesByKey.isEmpty()) return null;
        return valuesByKey.values().stream().sorted(GroupValues::compare).toList();
    }
}
