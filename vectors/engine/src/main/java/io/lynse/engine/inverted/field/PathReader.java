package io.lynse.engine.inverted.field;

import io.lynse.model.field.FieldPicker;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the values at the same few paths from many rows. The evaluator and the index both use this
 * class, so they see the same values. Not thread-safe.
 */
public final class PathReader {

    private final List<FieldPath> paths;
    private final FieldPicker picker;
    // For each path, the positions of its dotted name and of its first key in the picked values.
    private final int[] dottedNames;
    private final int[] firstKeys;
    private final @Nullable Object[] values;
    private boolean usedDottedName;

    public PathReader(List<FieldPath> paths) {
        this.paths = List.copyOf(paths);
        dottedNames = new int[paths.size()];
        firstKeys = new int[paths.size()];
        values = new Object[paths.size()];
        var names = new LinkedHashMap<String, Integer>();
        for (int i = 0; i < values.length; i++) {
            FieldPath path = paths.get(i);
            dottedNames[i] = names.computeIfAbsent(path.dottedName(), _ -> names.size());
            firstKeys[i] = names.computeIfAbsent(path.keys().getFirst(), _ -> names.size());
        }
        picker = new FieldPicker(List.copyOf(names.keySet()));
    }

    /**
     * Reads one row.
     *
     * @param encoded contains the row's encoded fields at offset {@code from}
     * @return one value per path, or null where the row has none. The next call overwrites the
     *     array.
     */
    public @Nullable Object[] read(byte[] encoded, int from) {
        @Nullable Object[] picked = picker.pick(encoded, from);
        usedDottedName = false;
        for (int i = 0; i < values.length; i++) {
            Object topLevel = picked[dottedNames[i]];
            usedDottedName |= topLevel != null && dottedNames[i] != firstKeys[i];
            values[i] = topLevel != null ? topLevel : descend(picked[firstKeys[i]], paths.get(i));
        }
        return values;
    }

    /** Returns whether a top-level field took precedence over a nested key in the last row. */
    boolean usedDottedName() {
        return usedDottedName;
    }

    private static @Nullable Object descend(@Nullable Object first, FieldPath path) {
        Object value = first;
        for (int level = 1; value != null && level < path.keys().size(); level++) {
            value = value instanceof Map<?, ?> object ? object.get(path.keys().get(level)) : null;
        }
        return value;
    }
}
