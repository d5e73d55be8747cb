package io.lynse.query.expression;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.source.FieldSummary;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the columns of a chunk by the names of LogQL labels. A label is the field of the same name.
 * In a row without that field, it is the first field that has the same {@link #spelling}, or else
 * the OTLP resource attribute with that spelling. Not thread-safe.
 */
public final class LabelColumns {
    private final ChunkReader reader;
    private final Map<String, List<FieldColumn>> columns = new HashMap<>();
    private @Nullable Map<String, Set<String>> fieldsBySpelling;

    public LabelColumns(ChunkReader reader) {
        this.reader = reader;
    }

    /**
     * Returns a name with an underscore for each character that a label cannot have, and before a
     * leading digit.
     */
    public static String spelling(String field) {
        var label = new StringBuilder(field.length() + 1);
        for (int at = 0; at < field.length(); at = field.offsetByCodePoints(at, 1)) {
            char next = field.charAt(at);
            if (at == 0 && next >= '0' && next <= '9') label.append('_');
            label.append(next < 128 && Character.isLetterOrDigit(next) ? next : '_');
        }
        return label.toString();
    }

    /** Returns the names of the columns that can supply a label, best first. */
    public List<String> fields(String label) {
        if (label.indexOf('_') < 0) return List.of(Row.resolveAlias(label));
        var fields = new ArrayList<>(fieldsBySpelling().getOrDefault(label, Set.of()));
        if (fields.remove(label)) fields.addFirst(label);
        for (String field : fieldsBySpelling().getOrDefault("resource_" + label, Set.of())) {
            if (field.startsWith("resource.")) fields.add(field);
        }
        return fields;
    }

    /** Returns whether the chunk stores a field with this spelling. Reads no column. */
    public boolean has(String label) {
        return fieldsBySpelling().containsKey(label);
    }

    private Map<String, Set<String>> fieldsBySpelling() {
        if (fieldsBySpelling == null) {
            var found = new HashMap<String, Set<String>>();
            for (FieldSummary field : reader.fieldSummaries())
                found.computeIfAbsent(spelling(field.name()), _ -> new TreeSet<>())
                        .add(field.name());
            fieldsBySpelling = found;
        }
        return fieldsBySpelling;
    }

    boolean reads(ChunkReader other) {
        return reader.equals(other);
    }

    @Nullable Object value(String label, int row) {
        for (FieldColumn column : columns.computeIfAbsent(label, this::read)) {
            Object value = column.value(column.code(row));
            if (value != null) return value;
        }
        return null;
    }

    private List<FieldColumn> read(String label) {
        return fields(label).stream().map(reader::column).filter(Objects::nonNull).toList();
    }
}
