package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Caches the group of each series, because every step needs it. Not thread-safe. */
final class GroupKeys {
    private static final int ENTRY_BYTES = 128;

    private final Grouping grouping;
    private final QueryBudget budget;
    private final Map<Labels, Labels> keys = new HashMap<>();

    GroupKeys(Grouping grouping, QueryBudget budget) {
        this.grouping = grouping;
        this.budget = budget;
    }

    Labels of(Sample sample) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        return keys.computeIfAbsent(
                sample.labels(),
                labels -> {
                    Labels key = grouping.select(labels.toMap());
                    budget.reserve(ENTRY_BYTES + QueryBudget.sizeOf(key.text()));
                    return key;
                });
    }

    Map<Labels, List<Sample>> group(List<Sample> samples) {
        return samples.stream()
                .collect(Collectors.groupingBy(this::of, LinkedHashMap::new, Collectors.toList()));
    }
}
