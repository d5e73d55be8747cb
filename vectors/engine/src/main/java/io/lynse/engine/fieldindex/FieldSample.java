package io.lynse.engine.fieldindex;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Chooses the paths to index in advance, from a sample of a segment's rows. Not thread-safe. */
final class FieldSample {

    static final int INDEXED_PATHS_MAX = 16;

    private static final int DEPTH_MAX = 3;

    /** Limits the work for rows that use data as keys. */
    private static final int TRACKED_PATHS_MAX = 1_000;

    /** An array element counts as this many characters, so 32 elements are the average limit. */
    private static final int CHARS_PER_ELEMENT = 2;

    private static final class PathStatistics {
        int rows;
        long chars;
    }

    private final Map<FieldPath, PathStatistics> statistics = new LinkedHashMap<>();

    void add(Map<String, ? extends @Nullable Object> fields) {
        add(List.of(), fields);
    }

    /** Returns the most frequent paths, except those with long texts or long arrays on average. */
    List<FieldPath> pathsToIndex() {
        return statistics.entrySet().stream()
                .filter(entry -> isShort(entry.getValue()))
                .sorted(Comparator.comparingInt(entry -> -entry.getValue().rows))
                .limit(INDEXED_PATHS_MAX)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean isShort(PathStatistics path) {
        return path.chars <= (long) path.rows * TermType.STRING_BYTES_MAX;
    }

    private void add(List<String> parent, Map<?, ?> object) {
        object.forEach(
                (key, value) -> {
                    var keys = new ArrayList<>(parent);
                    keys.add(String.valueOf(key));
                    if (value instanceof Map<?, ?> nested) {
                        if (keys.size() < DEPTH_MAX) add(keys, nested);
                    } else if (value != null) {
                        count(new FieldPath(keys), value);
                    }
                });
    }

    private void count(FieldPath path, Object value) {
        if (statistics.size() == TRACKED_PATHS_MAX && !statistics.containsKey(path)) return;
        PathStatistics seen = statistics.computeIfAbsent(path, _ -> new PathStatistics());
        seen.rows++;
        if (value instanceof String text) seen.chars += text.length();
        if (value instanceof List<?> array) seen.chars += (long) CHARS_PER_ELEMENT * array.size();
    }
}
