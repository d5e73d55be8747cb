package io.lynse.query.execution;

import io.lynse.events.model.FieldType;
import io.lynse.query.api.LogQueries;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.source.FieldSummary;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sums the counts of stored fields by name and type. Thread-safe.
 *
 * <p>A bounded table evicts rare names in the manner of the Misra-Gries algorithm. Its counts are
 * then lower bounds.
 */
final class FieldCounts {
    private static final int ENTRY_BYTES = 144;
    private static final List<FieldType> TYPES = List.of(FieldType.values());

    /** A bounded table has this many names after an eviction, and twice as many before it. */
    private static final int NAMES_KEPT = 2 * LogQueries.FIELD_NAMES_MAX;

    private static final Comparator<Field> MOST_FREQUENT_FIRST =
            Comparator.comparingLong((Field field) -> -field.total)
                    .thenComparing(field -> field.name);

    private static final class Field {
        final String name;
        final long[] countByType = new long[TYPES.size()];
        long total;

        /** Each eviction lowers the weight, so that early names cannot keep later ones out. */
        long weight;

        Field(String name) {
            this.name = name;
        }

        long heapBytes() {
            return ENTRY_BYTES + QueryBudget.sizeOf(name);
        }
    }

    private final QueryBudget budget;
    private final boolean isBounded;
    private final Set<String> onlyNames;
    private final Map<String, Field> fields = new HashMap<>();
    private long heapBytes;

    /** Creates a table of all names. */
    FieldCounts(QueryBudget budget) {
        this(budget, false, Set.of());
    }

    private FieldCounts(QueryBudget budget, boolean isBounded, Set<String> onlyNames) {
        this.budget = budget;
        this.isBounded = isBounded;
        this.onlyNames = onlyNames;
    }

    /** Returns a table of the given names, or of the frequent names if the list is empty. */
    static FieldCounts bounded(List<String> names, QueryBudget budget) {
        return new FieldCounts(budget, true, new HashSet<>(names));
    }

    synchronized void addAll(List<FieldSummary> summaries) {
        for (FieldSummary each : summaries) add(each.name(), each.type(), each.count());
    }

    private void add(String name, FieldType type, long count) {
        if (count == 0 || (!onlyNames.isEmpty() && !onlyNames.contains(name))) return;
        Field field = fields.get(name);
        if (field == null) {
            if (isBounded && fields.size() == 2 * NAMES_KEPT) evict();
            field = new Field(name);
            budget.reserve(field.heapBytes());
            heapBytes += field.heapBytes();
            fields.put(name, field);
        }
        field.countByType[TYPES.indexOf(type)] += count;
        field.total += count;
        field.weight += count;
    }

    private void evict() {
        budget.checkDeadline();
        var ranked = new ArrayList<>(fields.values());
        ranked.sort(
                Comparator.comparingLong((Field field) -> -field.weight)
                        .thenComparingLong(field -> -field.total));
        long threshold = ranked.get(NAMES_KEPT).weight;
        // With a weight of at least 1, names that occur once never displace a repeated name.
        for (Field kept : ranked.subList(0, NAMES_KEPT))
            kept.weight = Math.max(1, kept.weight - threshold);
        long bytes = 0;
        for (Field evicted : ranked.subList(NAMES_KEPT, ranked.size())) {
            fields.remove(evicted.name);
            bytes += evicted.heapBytes();
        }
        budget.release(bytes);
        heapBytes -= bytes;
    }

    synchronized long heapBytes() {
        return heapBytes;
    }

    /** Returns the number of names. */
    synchronized int size() {
        return fields.size();
    }

    synchronized List<String> mostFrequent(int limit) {
        return fields.values().stream()
                .sorted(MOST_FREQUENT_FIRST)
                .limit(limit)
                .map(field -> field.name)
                .toList();
    }

    ValueOutput write(ValueOutput out) {
        List<FieldSummary> summaries = summaries();
        out.writeLong(summaries.size());
        for (FieldSummary each : summaries)
            out.writeString(each.name()).writeByte(each.type().code()).writeLong(each.count());
        return out;
    }

    /** Adds the counts that {@link #write} wrote. */
    synchronized void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--)
            add(in.readString(), FieldType.of(in.readByte()), in.readLong());
    }

    /** Returns the counts, sorted by name and type. */
    List<FieldSummary> toList() {
        return summaries().stream().sorted(Comparator.comparing(FieldSummary::name)).toList();
    }

    private synchronized List<FieldSummary> summaries() {
        var summaries = new ArrayList<FieldSummary>();
        for (Field field : fields.values()) {
            for (int i = 0; i < TYPES.size(); i++) {
                if (field.countByType[i] > 0)
                    summaries.add(new FieldSummary(field.name, TYPES.get(i), field.countByType[i]));
            }
        }
        return summaries;
    }
}
