package io.lynse.engine.fieldindex;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.model.ValueCount;
import io.lynse.model.ValueOrder;
import io.lynse.model.field.FieldPicker;
import io.lynse.model.field.Timestamp;

import org.apache.lucene.util.IntsRefBuilder;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Identifies the {@link ValueIndex} of a path, and defines the values of a row.
 *
 * @param kind the values for ordering, or null for the values of a facet
 */
public record ValueIndexKey(ElementPath path, ValueOrder.@Nullable Kind kind)
        implements SegmentIndexKey<ValueIndex> {
    private static final int VALUE_BYTES = 48;

    /** A map entry and a row list, which exist only during the build. */
    private static final int BUILD_BYTES_PER_VALUE = 112;

    /** A row number in a list that can double, and in the finished index. */
    private static final int BUILD_BYTES_PER_ROW = 3 * Integer.BYTES;

    private static final int ROWS_PER_RESERVATION = 256;
    private static final int RESERVATION_BYTES = 1 << 16;

    /** Returns a picker for {@link #values}. */
    public FieldPicker picker() {
        return new FieldPicker(List.of(path.root()));
    }

    /** Returns the distinct values in the encoded fields of a row. */
    public Set<Object> values(FieldPicker picker, byte[] fields) {
        Set<Object> values = kind == null ? new HashSet<>() : new TreeSet<>(ValueIndexKey::compare);
        for (Object element : path.elements(picker.pick(fields, 0)[0], _ -> {})) {
            Object value = element == null ? null : value(element);
            if (value != null) values.add(value);
        }
        return values;
    }

    private @Nullable Object value(Object element) {
        if (kind == null) return ValueCount.isCountable(element) ? element : null;
        return switch (kind) {
            case NUMBER ->
                    element instanceof Long
                            ? element
                            : element instanceof Number number
                                    ? (Object) number.doubleValue()
                                    : null;
            case TIME ->
                    element instanceof String text
                                    && Timestamp.parse(text) instanceof Timestamp time
                            ? (Object) time.epochMicros()
                            : null;
        };
    }

    @Override
    public long parameterBytes() {
        return path.heapBytes();
    }

    @Override
    public ValueIndex build(SegmentView segment, BuildMemory memory) throws IOException {
        Map<Object, IntsRefBuilder> postings = new HashMap<>();
        FieldPicker picker = picker();
        PartRows reader = segment.rows();
        long valueBytes = 0;
        long unreserved = 0;
        int pairs = 0;
        for (int row = 0; row < segment.size(); row++) {
            for (Object value : values(picker, reader.fields(row))) {
                IntsRefBuilder rows = postings.computeIfAbsent(value, _ -> new IntsRefBuilder());
                if (rows.length() == 0) {
                    long bytes =
                            VALUE_BYTES
                                    + (value instanceof String text
                                            ? (long) text.length() * Character.BYTES
                                            : 0);
                    valueBytes += bytes;
                    unreserved += bytes + BUILD_BYTES_PER_VALUE;
                }
                rows.append(row);
                pairs = Math.incrementExact(pairs);
                unreserved += BUILD_BYTES_PER_ROW;
            }
            if (unreserved >= RESERVATION_BYTES || row % ROWS_PER_RESERVATION == 0) {
                memory.reserve(unreserved);
                unreserved = 0;
            }
        }
        Object[] values = postings.keySet().toArray();
        if (kind != null) Arrays.sort(values, ValueIndexKey::compare);
        var rows = new int[pairs];
        var rowStarts = new int[values.length + 1];
        for (int i = 0; i < values.length; i++) {
            IntsRefBuilder listed = Objects.requireNonNull(postings.get(values[i]));
            System.arraycopy(listed.ints(), 0, rows, rowStarts[i], listed.length());
            rowStarts[i + 1] = rowStarts[i] + listed.length();
        }
        return new ValueIndex(values, rows, rowStarts, valueBytes);
    }

    private static int compare(Object a, Object b) {
        return ValueOrder.compareNumbers((Number) a, (Number) b);
    }
}
