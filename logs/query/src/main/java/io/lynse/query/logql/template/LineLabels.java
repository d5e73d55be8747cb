package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** The labels of a log line, which are collected only if a template needs all of them. */
final class LineLabels implements LabelMap {
    private final LabeledLine line;
    private final Set<String> writtenNames;
    private @Nullable SortedMap<String, String> sorted;
    private @Nullable Map<String, String> fields;

    /** Takes the names that the text of the template reads from the root. */
    LineLabels(LabeledLine line, Set<String> writtenNames) {
        this.line = line;
        this.writtenNames = writtenNames;
    }

    @Override
    public String get(String name) {
        if (writtenNames.contains(name)) return line.get(name);
        // A chunk caches every name that is looked up, and a loop can compute any number of names.
        String label = sorted().get(name);
        if (label != null) return label;
        if (fields == null) {
            fields = line.otherFields();
            QueryWork.allocate((long) LabeledLine.LABEL_BYTES * fields.size());
        }
        return fields.getOrDefault(name, "");
    }

    @Override
    public SortedMap<String, String> sorted() {
        if (sorted == null) {
            sorted = LabelMap.of(line.allLabels()).sorted();
            QueryWork.allocate((long) LabeledLine.LABEL_BYTES * sorted.size());
        }
        return sorted;
    }
}
