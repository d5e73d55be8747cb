package io.lynse.engine.catalog;

import java.util.ArrayList;
import java.util.List;

/**
 * An immutable set of collection ids that were skipped: they are declared in the cluster metadata
 * but not yet created on this node, although higher ids are. Ids can arrive in any order, because
 * clients create collections concurrently and a group may be unavailable.
 *
 * @param ranges ascending ranges that neither overlap nor touch
 */
record SkippedIds(List<Range> ranges) {

    static final SkippedIds NONE = new SkippedIds(List.of());

    /** The ids from {@code start} (inclusive) to {@code end} (exclusive). */
    record Range(long start, long end) {

        Range {
            if (start < 1 || end <= start) {
                throw new IllegalArgumentException(
                        "invalid range of collection ids: " + start + " to " + end);
            }
        }

        boolean contains(long id) {
            return start <= id && id < end;
        }
    }

    SkippedIds {
        ranges = List.copyOf(ranges);
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).start <= ranges.get(i - 1).end) {
                throw new IllegalArgumentException("ranges out of order: " + ranges);
            }
        }
    }

    boolean contains(long id) {
        return ranges.stream().anyMatch(range -> range.contains(id));
    }

    /**
     * Returns this set plus the possibly empty range from {@code start} (inclusive) to {@code end}
     * (exclusive). The range must be above all ids in this set.
     */
    SkippedIds with(long start, long end) {
        if (start == end) return this;
        var more = new ArrayList<>(ranges);
        more.add(new Range(start, end));
        return new SkippedIds(more);
    }

    SkippedIds without(long id) {
        if (!contains(id)) return this;
        var left = new ArrayList<Range>();
        for (Range range : ranges) {
            if (!range.contains(id)) {
                left.add(range);
                continue;
            }
            if (range.start < id) left.add(new Range(range.start, id));
            if (id + 1 < range.end) left.add(new Range(id + 1, range.end));
        }
        return new SkippedIds(left);
    }
}
