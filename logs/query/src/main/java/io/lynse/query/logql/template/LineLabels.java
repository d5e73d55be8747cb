package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/** The labels of a log line, which are collected only if a template needs all of them. */
final class LineLabels implements LabelMap {
    private final LabeledLine line;
    private @Nullable SortedMap<String, String> sorted;

    LineLabels(LabeledLine line) {
        this.line = line;
    }

    @Override
    public String get(String name) {
        return line.get(name);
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
