package io.lynse.query.aggregate;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Suggestions;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Keeps a state for each field that matches the pattern of an aggregate such as {@code sum(*)}. */
final class FieldsAccumulator implements Accumulator {
    private static final int ENTRY_BYTES = 144;

    private final AccumulatorKind kind;
    private final TableMemory memory;
    private final Map<String, Accumulator> states = new HashMap<>();

    FieldsAccumulator(AccumulatorKind kind, TableMemory memory) {
        this.kind = kind;
        this.memory = memory;
    }

    /** The value is a map of the matching fields of one row. */
    @Override
    public void add(Object fields, RowTime time) {
        for (Map.Entry<?, ?> field : ((Map<?, ?>) fields).entrySet()) {
            Object value = field.getValue();
            if (Multivalues.elements(value).stream().anyMatch(each -> kind.convert(each) != null))
                kind.addTo(state((String) field.getKey()), value, time);
        }
    }

    private Accumulator state(String field) {
        Accumulator state = states.get(field);
        if (state != null) return state;
        memory.add(ENTRY_BYTES + QueryBudget.sizeOf(field));
        state = kind.create(memory);
        states.put(field, state);
        return state;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeLong(states.size());
        states.forEach((field, state) -> state.write(out.writeString(field)));
    }

    @Override
    public void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--) state(in.readString()).merge(in);
    }

    /** Returns a map from the names of the columns to their values. */
    @Override
    public Map<String, Object> result(AggregateCall call) {
        var pattern = WildcardPattern.of(Objects.requireNonNull(call.pattern()));
        var results = new TreeMap<String, Object>();
        states.forEach((field, state) -> {
            Object value = state.result(call);
            if (value != null) putOnce(results, pattern.rewrite(field, call.name()), value);
        });
        return results;
    }

    static void putOnce(Map<String, Object> results, String column, Object value) {
        if (results.put(column, value) == null) return;
        throw new QueryException(
                QueryException.Code.INVALID_QUERY,
                "Aggregates with wildcards give two columns named "
                        + Suggestions.quote(column)
                        + ".",
                "Give them different names, as in min(*) as min_*, max(*) as max_*.");
    }

    @Override
    public boolean isApproximate() {
        return states.values().stream().anyMatch(Accumulator::isApproximate);
    }
}
