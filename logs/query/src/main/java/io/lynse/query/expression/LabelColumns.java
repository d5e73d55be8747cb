package io.lynse.query.expression;

import io.lynse.query.source.ChunkReader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the stored fields of a chunk by the names of LogQL labels. A label is the field of the same
 * name. In a row without that field, it is the first field that has the same {@link #spelling}, or
 * else the OTLP resource attribute with that spelling. Not thread-safe.
 */
public final class LabelColumns {
    private final ChunkReader reader;
    private @Nullable Map<String, Set<String>> fieldsBySpelling;

    public LabelColumns(ChunkReader reader) {
        this.reader = reader;
    }

    /**
     * Returns a name with an underscore for each character that a label cannot have, and before a
     * leading digit.
     */
    public static String spelling(String field) {
        if (isLabelName(field)) return field;
        var label = new StringBuilder(field.length() + 1);
        for (int at = 0; at < field.length(); at = field.offsetByCodePoints(at, 1)) {
            char next = field.charAt(at);
            if (at == 0 && next >= '0' && next <= '9') label.append('_');
            label.append(next < 128 && Character.isLetterOrDigit(next) ? next : '_');
        }
        return label.toString();
    }

    private static boolean isLabelName(String field) {
        for (int at = 0; at < field.length(); at++) {
            char next = field.charAt(at);
            boolean isLetter = (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z');
            if (!isLetter && next != '_' && (at == 0 || next < '0' || next > '9')) return false;
        }
        return true;
    }

    /** Returns the names of the columns that can supply a label, best first. */
    public List<String> fields(String label) {
        if (label.indexOf('_') < 0) return List.of(Row.resolveAlias(label));
        var fields = new ArrayList<>(fieldsBySpelling().getOrDefault(label, Set.of()));
        if (fields.remove(label)) fields.addFirst(label);
        fields.addAll(members("resource", label));
        return fields;
    }

    /** Is like {@link #fields}, and also finds any attribute of an OTLP scope or resource. */
    public List<String> otlpFields(String label) {
        return Stream.of(fields(label), members("scope", label), members("resource", label))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    private List<String> members(String parent, String label) {
        return fieldsBySpelling().getOrDefault(parent + "_" + label, Set.of()).stream()
                .filter(field -> field.startsWith(parent + "."))
                .toList();
    }

    /** Is like {@link #fields}, but omits a name that the chunk does not store. */
    public List<String> storedFields(String label) {
        return fields(label).stream().filter(this::isStored).toList();
    }

    public boolean isStored(String field) {
        return reader.fieldNames().contains(field);
    }

    private Map<String, Set<String>> fieldsBySpelling() {
        if (fieldsBySpelling == null) {
            var found = new HashMap<String, Set<String>>();
            for (String field : reader.fieldNames())
                found.computeIfAbsent(spelling(field), _ -> new TreeSet<>()).add(field);
            fieldsBySpelling = found;
        }
        return fieldsBySpelling;
    }
}
