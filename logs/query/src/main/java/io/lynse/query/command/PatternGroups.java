package io.lynse.query.command;

import io.lynse.query.aggregate.Example;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.command.MaskCounts.Slice;
import io.lynse.query.pattern.FilterPattern;
import io.lynse.query.pattern.PatternMiner;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Arranges the counts of mined patterns for the rows of {@code patterns}. */
final class PatternGroups {
    private static final int FILTER_BYTES = 256;

    /** The lines that are reported under one text. */
    record Group(String text, List<Slice> slices, long count) {
        static final Comparator<Group> ORDER =
                Comparator.comparingLong(Group::count).reversed().thenComparing(Group::text);

        Group(String text, List<Slice> slices) {
            this(text, slices, slices.stream().mapToLong(Slice::count).sum());
        }

        /** Returns one group for each value of the field {@code by}, with the value as its text. */
        List<Group> byValue() {
            return sorted(slices.stream().collect(Collectors.groupingBy(Slice::value)));
        }

        String example() {
            return slices.stream().map(Slice::example).max(Example.ORDER).orElseThrow().text();
        }

        SortedMap<Instant, Long> countsByBucket() {
            var counts = new TreeMap<Instant, Long>();
            for (Slice slice : slices) {
                if (slice.bucket() != null) counts.merge(slice.bucket(), slice.count(), Long::sum);
            }
            return counts;
        }
    }

    private PatternGroups() {}

    /**
     * Groups the lines by their filters, largest group first. A pattern has several filters if no
     * single filter with its words matches all its lines.
     */
    static List<Group> ofFilters(
            List<PatternMiner.Pattern> patterns, MaskCounts masks, QueryBudget budget) {
        var slicesByText = new HashMap<String, List<Slice>>();
        long done = 0;
        for (PatternMiner.Pattern pattern : patterns) {
            var filters = new HashMap<Object, FilterPattern>();
            var slicesByKey = new HashMap<Object, List<Slice>>();
            long filterBytes = 0;
            for (Map.Entry<String, List<Slice>> lines :
                    masks.slicesOf(pattern).stream()
                            .collect(Collectors.groupingBy(Slice::filter))
                            .entrySet()) {
                budget.checkDeadline(done++);
                FilterPattern filter = FilterPattern.of(pattern.text(), lines.getKey());
                Object key = filter.mergeKey();
                if (!filters.containsKey(key)) {
                    long bytes = FILTER_BYTES + 3 * QueryBudget.sizeOf(filter.words());
                    budget.reserve(bytes);
                    filterBytes += bytes;
                }
                filters.merge(key, filter, FilterPattern::merge);
                slicesByKey.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(lines.getValue());
            }
            filters.forEach((key, filter) ->
                    slicesByText
                            .computeIfAbsent(filter.text(), _ -> new ArrayList<>())
                            .addAll(Objects.requireNonNull(slicesByKey.get(key))));
            budget.release(filterBytes);
        }
        return sorted(slicesByText);
    }

    private static List<Group> sorted(Map<String, List<Slice>> slicesByText) {
        return slicesByText.entrySet().stream()
                .map(group -> new Group(group.getKey(), group.getValue()))
                .sorted(Group.ORDER)
                .toList();
    }
}
