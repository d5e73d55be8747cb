package io.lynse.tests.loki;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** A log entry with all its labels. A label with an empty value is absent. */
record Entry(long timeNanos, String line, Map<String, String> labels) {
    Entry {
        labels = new TreeMap<>(labels);
        labels.values().removeIf(String::isEmpty);
    }

    String label(String name) {
        return labels.getOrDefault(name, "");
    }

    Entry with(String name, String value) {
        var changed = new HashMap<>(labels);
        changed.put(name, value);
        return new Entry(timeNanos, line, changed);
    }

    /** Returns this entry, which was pushed, with only its stream labels. */
    Entry withoutMetadata() {
        return with("trace", "").with("detected_level", "");
    }

    int bytes() {
        return line.getBytes(UTF_8).length;
    }
}
