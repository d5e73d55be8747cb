package io.lynse.query.aggregate;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * Counts the distinct label sets, and the distinct values of each label. It keeps 64-bit hashes in
 * {@link DistinctCountAccumulator}s, so its size is bounded for each label name. Not thread-safe.
 */
public final class LabelSetAccumulator implements Accumulator {
    private static final int LABEL_BYTES = 224;
    private static final Set<String> ALWAYS_REPORTED =
            Set.of("cluster", "instance", "namespace", "pod", "index");
    private static final Pattern IDENTIFIER =
            Pattern.compile(
                    "[+-]?(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?"
                            + "|\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
                            + "|\\p{XDigit}{32}");

    /** All nodes must use the same hash function, so it is part of the protocol. */
    private static final Hasher64 HASHER = Hashing.komihash5_0();

    /**
     * The result.
     *
     * @param valuesByLabel as in Loki, a label is omitted if its values are only numbers and UUIDs
     */
    public record Counts(long labelSets, SortedMap<String, Long> valuesByLabel) {}

    private static final class Label {
        final long nameHash;
        final DistinctCountAccumulator values;
        boolean hasOnlyFlags = true;
        boolean hasOnlyIdentifiers = true;
        private String lastValue = "";
        private long lastHash;

        Label(String name, TableMemory memory) {
            nameHash = HASHER.hashCharsToLong(name);
            values = new DistinctCountAccumulator(memory);
        }

        /** Adds a value that is not empty, and returns the hash of the name and the value. */
        long add(String value) {
            if (value.equals(lastValue)) return lastHash;
            lastValue = value;
            lastHash = HASHER.hashLongLongToLong(nameHash, HASHER.hashCharsToLong(value));
            values.add(lastHash, RowTime.UNUSED);
            hasOnlyFlags &= value.equals("0") || value.equals("1");
            hasOnlyIdentifiers = hasOnlyIdentifiers && IDENTIFIER.matcher(value).matches();
            return lastHash;
        }
    }

    private final TableMemory memory;
    private final DistinctCountAccumulator labelSets;
    private final Map<String, Label> labels = new HashMap<>();

    /** Creates a state outside a query, which reports its growth in bytes. */
    public LabelSetAccumulator(LongConsumer reserve) {
        this(new TableMemory(reserve, _ -> {}));
    }

    LabelSetAccumulator(TableMemory memory) {
        this.memory = memory;
        labelSets = new DistinctCountAccumulator(memory);
    }

    /** Adds a map from label names to values. */
    public void add(Map<?, ?> labelSet) {
        long hash = 0; // A sum does not depend on the order of the labels.
        for (Map.Entry<?, ?> each : labelSet.entrySet()) {
            Label label = label((String) each.getKey());
            var value = (String) each.getValue();
            memory.add(2L * (value.length() - label.lastValue.length()));
            hash += label.add(value);
        }
        labelSets.add(hash, RowTime.UNUSED);
    }

    @Override
    public void add(Object labelSet, RowTime time) {
        add((Map<?, ?>) labelSet);
    }

    private Label label(String name) {
        Label label = labels.get(name);
        if (label != null) return label;
        memory.add(LABEL_BYTES + QueryBudget.sizeOf(name));
        label = new Label(name, memory);
        labels.put(name, label);
        return label;
    }

    @Override
    public void write(ValueOutput out) {
        labelSets.write(out);
        out.writeLong(labels.size());
        labels.forEach((name, label) -> {
            out.writeString(name)
                    .writeBoolean(label.hasOnlyFlags)
                    .writeBoolean(label.hasOnlyIdentifiers);
            label.values.write(out);
        });
    }

    @Override
    public void merge(ValueInput in) {
        labelSets.merge(in);
        for (int left = in.readCount(); left > 0; left--) {
            Label label = label(in.readString());
            label.hasOnlyFlags &= in.readBoolean();
            label.hasOnlyIdentifiers &= in.readBoolean();
            label.values.merge(in);
        }
    }

    public Counts counts() {
        var valuesByLabel = new TreeMap<String, Long>();
        labels.forEach((name, label) -> {
            if (ALWAYS_REPORTED.contains(name) || label.hasOnlyFlags || !label.hasOnlyIdentifiers)
                valuesByLabel.put(name, label.values.count());
        });
        return new Counts(labelSets.count(), valuesByLabel);
    }

    /** Returns the number of label sets, followed by the name and the count of each label. */
    @Override
    public List<Object> result(AggregateCall call) {
        Counts counts = counts();
        var result = new ArrayList<Object>(List.of(counts.labelSets));
        counts.valuesByLabel.forEach((name, count) -> result.addAll(List.of(name, count)));
        return result;
    }

    /** Converts the multivalue in a result row. */
    public static Counts countsOf(List<?> result) {
        var valuesByLabel = new TreeMap<String, Long>();
        for (int i = 1; i < result.size(); i += 2)
            valuesByLabel.put((String) result.get(i), (Long) result.get(i + 1));
        return new Counts((Long) result.getFirst(), valuesByLabel);
    }

    @Override
    public boolean isApproximate() {
        return labelSets.isApproximate();
    }
}
