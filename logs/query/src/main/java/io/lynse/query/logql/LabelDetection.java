package io.lynse.query.logql;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Counts the values of the stream labels that are worth a breakdown. Not thread-safe. */
public final class LabelDetection {
    private static final Set<String> ALWAYS_REPORTED =
            Set.of("cluster", "instance", "namespace", "pod", "index");
    private static final Set<String> FLAG_VALUES = Set.of("0", "1");
    private static final Pattern IDENTIFIER =
            Pattern.compile(
                    "[+-]?(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?"
                            + "|\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
                            + "|\\p{XDigit}{32}");

    private final Map<String, Set<String>> valuesByName = new TreeMap<>();

    public void add(Map<String, String> streamLabels) {
        streamLabels.forEach(
                (name, value) ->
                        valuesByName.computeIfAbsent(name, _ -> new HashSet<>()).add(value));
    }

    /** As in Loki, a label is omitted if its values are only numbers and UUIDs. */
    public SortedMap<String, Integer> cardinalities() {
        var cardinalities = new TreeMap<String, Integer>();
        valuesByName.forEach(
                (name, values) -> {
                    if (ALWAYS_REPORTED.contains(name)
                            || FLAG_VALUES.containsAll(values)
                            || !values.stream().allMatch(IDENTIFIER.asMatchPredicate()))
                        cardinalities.put(name, values.size());
                });
        return cardinalities;
    }
}
