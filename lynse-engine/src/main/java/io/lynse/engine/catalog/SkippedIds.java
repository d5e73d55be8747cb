package io.lynse.engine.catalog;

import java.util.ArrayList;
import java.util.List;

/**
 * Collection ids that later ones have overtaken: declared in the cluster's metadata, and not created in this copy yet. Clients create at the same time, and a group
 * may be away: so ids come in any order. Immutable.
 *
 * @param ranges ascending, apart from each other
 */
record SkippedIds(List<Range> ranges) {

    static final SkippedIds NONE = new SkippedIds(List.of());

    /** From {@code start} on, below {@code end}. */
    record Range(long start, long end) {

        Range {
            if (start < 1 || end <= start) throw new IllegalArgumentException("not a range of collection ids: " + start + " to " + end);
        }

        boolean contains(long id) {
            return start <= id && id < end;
        }
    }

    SkippedIds {
        ranges = List.copyOf(ranges);
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).start <= ranges.get(i - 1).end) throw new IllegalArgumentException("ranges out of order: " + ranges);
        }
    }

    boolean contains(long id) {
        return ranges.stream().anyMatch(range -> range.contains(id));
    }

    /** With those from {@code start} on, below {@code end}; there may be none. All must be larger than the ones that are here. */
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
