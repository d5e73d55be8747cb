package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Ranks the groups of {@code top} or {@code rare}, which arrive in one table or in pages. */
final class TopGroups {
    private record Candidate(List<@Nullable Object> keyValues, long rows) {}

    private final Aggregation.Ranking top;
    private final List<String> keys;
    private final QueryBudget budget;
    private final Predicate<Map<String, Object>> consumer;

    /** The best groups so far with the current values of the {@code by} keys. */
    private final List<Candidate> best = new ArrayList<>();

    private long total;
    private long reservedBytes;

    TopGroups(
            Aggregation.Ranking top,
            List<String> keys,
            QueryBudget budget,
            Predicate<Map<String, Object>> consumer) {
        this.top = top;
        this.keys = keys;
        this.budget = budget;
        this.consumer = consumer;
    }

    /** Adds the next page. Returns false if the consumer needs no more rows. */
    boolean addAll(GroupTable page) {
        int byCount = top.by().size();
        for (GroupTable.GroupState group : page.sortedGroups(byCount)) {
            QueryWork.count(QueryWork.ITEM_STEPS);
            if (!best.isEmpty()
                    && GroupValues.compare(best.getFirst().keyValues, group.keyValues, byCount) != 0
                    && !flush()) return false;
            total += group.rows;
            best.add(new Candidate(group.keyValues, group.rows));
            if (best.size() / 2 > top.count()) sortAndTruncate();
        }
        if (!page.pageEnd().isEmpty()) reserveCandidates();
        return true;
    }

    /** The candidates outlive the page whose memory has covered them. */
    private void reserveCandidates() {
        long bytes = best.stream().mapToLong(each -> QueryBudget.sizeOf(each.keyValues)).sum();
        if (bytes <= reservedBytes) return;
        budget.reserve(bytes - reservedBytes);
        reservedBytes = bytes;
    }

    private void sortAndTruncate() {
        best.sort(
                Comparator.<Candidate>comparingLong(each -> top.rare() ? each.rows : -each.rows)
                        .thenComparing(Candidate::keyValues, GroupPage::compare));
        while (best.size() > Math.max(1, top.count())) best.removeLast();
    }

    /** Emits the current ranking. Returns false if the consumer needs no more rows. */
    boolean flush() {
        sortAndTruncate();
        long others = total;
        for (int i = 0; i < Math.min(best.size(), top.count()); i++) {
            budget.checkDeadline(i);
            others -= best.get(i).rows;
            if (!emit(best.get(i).keyValues, best.get(i).rows)) return false;
        }
        if (top.other() != null && others > 0) {
            List<@Nullable Object> values = new ArrayList<>(best.getFirst().keyValues);
            for (int i = top.by().size(); i < keys.size(); i++) values.set(i, top.other());
            if (!emit(values, others)) return false;
        }
        best.clear();
        total = 0;
        return true;
    }

    private boolean emit(List<@Nullable Object> keyValues, long count) {
        var row = new LinkedHashMap<String, Object>();
        for (int i = 0; i < keys.size(); i++) {
            Object value = keyValues.get(i);
            if (value != null) row.put(keys.get(i), value);
        }
        if (top.countField() != null) row.put(top.countField(), count);
        if (top.percentField() != null) row.put(top.percentField(), 100.0 * count / total);
        return consumer.test(row);
    }
}
