package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/** Finds the most frequent value, and of several the smallest. It counts every value. */
final class ModeAccumulator implements Accumulator {
    private static final int ENTRY_BYTES = 112;

    private static final class Counted {
        Object value;
        long count;

        Counted(Object value) {
            this.value = value;
        }
    }

    private final TableMemory memory;
    private final Map<@Nullable Object, Counted> countsByKey = new HashMap<>();

    ModeAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        counted(value).count++;
    }

    private Counted counted(Object value) {
        Object key = Values.groupKey(value);
        Counted counted = countsByKey.get(key);
        if (counted == null) {
            memory.add(ENTRY_BYTES + QueryBudget.sizeOf(key));
            counted = new Counted(value);
            countsByKey.put(key, counted);
        } else if (GroupValues.isPreferred(value, counted.value)) {
            counted.value = value;
        }
        return counted;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeLong(countsByKey.size());
        for (Counted each : countsByKey.values()) out.writeValue(each.value).writeLong(each.count);
    }

    @Override
    public void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--)
            counted(in.readValue()).count += in.readLong();
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        Counted best = null;
        for (Counted each : countsByKey.values()) {
            if (best == null
                    || each.count > best.count
                    || (each.count == best.count
                            && GroupValues.compare(each.value, best.value) < 0)) best = each;
        }
        return best == null ? null : best.value;
    }
}
