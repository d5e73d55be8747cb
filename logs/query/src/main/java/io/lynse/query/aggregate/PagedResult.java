package io.lynse.query.aggregate;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Produces the rows of {@link GroupTable#emit} from groups that do not fit into one table. */
public final class PagedResult {
    /** Passes each page to an action. Returns false as soon as the action does. */
    private interface PageReader {
        boolean forEachPage(int leadingKey, Predicate<GroupTable> action);
    }

    private final Aggregation aggregation;
    private final PageReader reader;
    private final QueryBudget budget;
    private final AtomicBoolean approximate;

    private PagedResult(
            Aggregation aggregation,
            PageReader reader,
            AtomicBoolean approximate,
            QueryBudget budget) {
        this.aggregation = aggregation;
        this.reader = reader;
        this.approximate = approximate;
        this.budget = budget;
    }

    public static PagedResult of(Aggregation aggregation, GroupSource source, QueryBudget budget) {
        return new PagedResult(
                aggregation,
                (key, action) -> readPages(source, key, action),
                new AtomicBoolean(),
                budget);
    }

    /** Returns an aggregation of this result, which is computed again for each page. */
    public PagedResult then(Aggregation next) {
        return new PagedResult(
                next, (key, action) -> aggregatePages(next, key, action), approximate, budget);
    }

    private boolean aggregatePages(Aggregation next, int leadingKey, Predicate<GroupTable> action) {
        long bytesMax = Math.min(GroupPage.BYTES_MAX, budget.bytesMax() / 3);
        List<@Nullable Object> after = List.of();
        while (true) {
            GroupPage page = new GroupPage(leadingKey, after, bytesMax).fit(budget);
            try (QueryBudget memory = budget.newPart()) {
                var table = new GroupTable(next, memory, new PageBounds(page, () -> 1));
                try {
                    emit(table.collector());
                } catch (QueryException failure) {
                    if (!QueryBudget.isContention(failure)) throw failure;
                    table.clear();
                    budget.backOff(failure);
                    bytesMax =
                            Math.max(
                                    page.bytesMax() / 2,
                                    Math.min(bytesMax, budget.bytesMax() / 32));
                    continue;
                }
                if (!action.test(table)) return false;
                after = table.pageEnd();
                if (after.isEmpty()) return true;
            }
        }
    }

    /** Passes the result rows to the consumer until it returns false. */
    public void emit(Predicate<Map<String, Object>> consumer) {
        Aggregation.Ranking top = aggregation.top();
        SeriesLimit limit = aggregation.seriesLimit();
        if (top != null) {
            var ranking = new TopGroups(top, aggregation.keys(), budget, consumer);
            if (reader.forEachPage(0, ranking::addAll)) ranking.flush();
        } else if (limit != null) {
            emit(limitSeries(limit), consumer);
        } else if (aggregation.inputs().stream()
                .anyMatch(input -> input.kind() == AccumulatorKind.EXAMPLE)) {
            // The pattern commands keep every group, and rely on the table to reserve its memory.
            var all = new GroupTable(aggregation, budget);
            reader.forEachPage(
                    0,
                    page -> {
                        all.takeAll(page);
                        return true;
                    });
            emit(all, consumer);
        } else {
            reader.forEachPage(0, page -> emit(page, consumer));
        }
    }

    private boolean emit(GroupTable table, Predicate<Map<String, Object>> consumer) {
        boolean wanted = table.emitGroups(consumer);
        if (table.isApproximate()) approximate.set(true);
        return wanted;
    }

    /** Returns whether an emitted result is an estimate. */
    public boolean isApproximate() {
        return approximate.get();
    }

    private GroupTable limitSeries(SeriesLimit limit) {
        Predicate<Object> isKept = limit.count() == 0 ? _ -> true : chooseSeries(limit)::contains;
        var limited = new GroupTable(aggregation, budget);
        forEachGroup(
                0,
                (_, group) -> {
                    Object series = group.keyValues.getLast();
                    Object key = Values.groupKey(series);
                    if (key == null) series = limit.missing();
                    else if (!isKept.test(key)) series = limit.other();
                    if (series != null) limited.addToSeries(group, series);
                });
        return limited;
    }

    /** Reads the groups by series, so that all scores are final when a new series begins. */
    private Set<Object> chooseSeries(SeriesLimit limit) {
        var scores = new HashMap<Object, Double>();
        var memory = new TableMemory(budget);
        forEachGroup(
                aggregation.keys().size() - 1,
                (page, group) -> {
                    Object series = Values.groupKey(group.keyValues.getLast());
                    if (series == null) return;
                    if (!scores.containsKey(series)) {
                        if (scores.size() / 2 > limit.count()) {
                            scores.keySet().retainAll(limit.choose(scores));
                            memory.add(QueryBudget.sizeOf(scores) - memory.usedBytes());
                        }
                        memory.add(QueryBudget.sizeOf(Map.of(series, 0.0)));
                    }
                    scores.merge(series, page.score(group), Double::sum);
                });
        return limit.choose(scores);
    }

    private void forEachGroup(
            int leadingKey, BiConsumer<GroupTable, GroupTable.GroupState> action) {
        reader.forEachPage(
                leadingKey,
                page -> {
                    for (GroupTable.GroupState group :
                            page.sortedGroups(aggregation.keys().size())) {
                        QueryWork.count(QueryWork.ITEM_STEPS);
                        action.accept(page, group);
                    }
                    return true;
                });
    }

    private static boolean readPages(
            GroupSource source, int leadingKey, Predicate<GroupTable> action) {
        try (GroupSource.Pages pages =
                source.readPages(leadingKey, GroupPage.BYTES_MAX, Long.MIN_VALUE, Long.MAX_VALUE)) {
            for (GroupTable page = pages.next(); page != null; page = pages.next()) {
                if (!action.test(page)) return false;
            }
            return true;
        }
    }
}
