package io.lynse.query.logql.template;

import io.lynse.query.logql.template.text.Utf8;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A map of strings, in which a missing key has the empty string. */
public interface LabelMap {
    String get(String name);

    /** Returns the labels in the order of their names. */
    SortedMap<String, String> sorted();

    static LabelMap of(Map<String, String> labels) {
        SortedMap<String, String> sorted = sort(labels);
        return new LabelMap() {
            @Override
            public String get(String name) {
                return sorted.getOrDefault(name, "");
            }

            @Override
            public SortedMap<String, String> sorted() {
                return sorted;
            }
        };
    }

    private static SortedMap<String, String> sort(Map<String, String> labels) {
        var sorted = new TreeMap<String, String>(Utf8::compare);
        sorted.putAll(labels);
        return sorted;
    }
}
