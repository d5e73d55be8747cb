package io.lynse.query.execution;

import io.lynse.events.model.FieldType;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.source.FieldSummary;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sums the counts of stored fields by name and type. Thread-safe. */
final class FieldCounts {
    private static final int ENTRY_BYTES = 112;

    private record Key(String name, FieldType type) {}

    private final QueryBudget budget;
    private final Map<Key, Long> counts = new HashMap<>();

    FieldCounts(QueryBudget budget) {
        this.budget = budget;
    }

    synchronized void addAll(List<FieldSummary> fields) {
        for (FieldSummary field : fields) add(new Key(field.name(), field.type()), field.count());
    }

    private void add(Key key, long count) {
        if (!counts.containsKey(key)) budget.reserve(ENTRY_BYTES + QueryBudget.sizeOf(key.name));
        counts.merge(key, count, Long::sum);
    }

    synchronized ValueOutput write(ValueOutput out) {
        out.writeLong(counts.size());
        counts.forEach(
                (key, count) ->
                        out.writeString(key.name).writeByte(key.type.code()).writeLong(count));
        return out;
    }

    /** Adds the counts that {@link #write} wrote. */
    synchronized void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--)
            add(new Key(in.readString(), FieldType.of(in.readByte())), in.readLong());
    }

    /** Returns the counts, sorted by name and type. */
    synchronized List<FieldSummary> toList() {
        var fields = new ArrayList<FieldSummary>();
        counts.forEach((key, count) -> fields.add(new FieldSummary(key.name, key.type, count)));
        fields.sort(Comparator.comparing(FieldSummary::name).thenComparing(FieldSummary::type));
        return fields;
    }
}
