package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The clause {@code by} or {@code on}, or else {@code without} or {@code ignoring}. */
public record Grouping(boolean keepsNames, List<String> names) {
    public static final Grouping NO_LABELS = new Grouping(true, List.of());
    public static final Grouping ALL_LABELS = new Grouping(false, List.of());

    Labels select(Map<String, String> labels) {
        QueryWork.count((long) labels.size() * names.size());
        var selected = new HashMap<>(labels);
        selected.keySet().removeIf(name -> names.contains(name) != keepsNames);
        return Labels.of(selected);
    }

    /**
     * Returns the names that an operand must supply, given those that the enclosing expressions
     * name.
     */
    Set<String> wantedNames(Set<String> outer) {
        var wanted = new HashSet<>(outer);
        if (keepsNames) wanted.addAll(names);
        return wanted;
    }
}
