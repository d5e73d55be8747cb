package io.lynse.query.expression;

import io.lynse.query.source.ChunkCache;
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
    /** The fields whose names are not valid label names, sorted within each spelling. */
    private record RespelledFields(Map<String, Set<String>> bySpelling)
            implements ChunkCache.Entry {
        @Override
        public long heapBytes() {
            long bytes = 0;
            for (Set<String> fields : bySpelling.values())
                bytes += 3 * ChunkCache.heapBytes(fields);
            return bytes;
        }
    }

    private final ChunkReader reader;
    private @Nullable RespelledFields respelled;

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
        var fields = new ArrayList<>(respelledAs(label));
        if (isStored(label) && isLabelName(label)) fields.addFirst(label);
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
        var members = new ArrayList<>(respelledAs(parent + "_" + label));
        members.removeIf(field -> !field.startsWith(parent + "."));
        return members;
    }

    /** Is like {@link #fields}, but omits a name that the chunk does not store. */
    public List<String> storedFields(String label) {
        var fields = new ArrayList<>(fields(label));
        fields.removeIf(field -> !isStored(field));
        return fields;
    }

    public boolean isStored(String field) {
        return reader.fieldNames().contains(field);
    }

    private Set<String> respelledAs(String label) {
        if (respelled == null)
            respelled = ChunkCache.get(RespelledFields.class, reader.key(), this::findRespelled);
        return respelled.bySpelling.getOrDefault(label, Set.of());
    }

    private RespelledFields findRespelled() {
        var found = new HashMap<String, Set<String>>();
        for (String field : reader.fieldNames()) {
            if (!isLabelName(field))
                found.computeIfAbsent(spelling(field), _ -> new TreeSet<>()).add(field);
        }
        return new RespelledFields(found);
    }
}
