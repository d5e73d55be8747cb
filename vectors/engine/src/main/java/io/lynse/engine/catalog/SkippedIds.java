package io.lynse.engine.catalog;

import org.pcollections.TreePMap;

import java.util.Collection;
import java.util.List;

/**
 * An immutable set of collection ids that were skipped: they are declared in the cluster metadata
 * but not yet created on this node, although higher ids are. Ids can arrive in any order, because
 * clients create collections concurrently and a group may be unavailable.
 *
 * @param byStart ranges that neither overlap nor touch
 */
record SkippedIds(TreePMap<Long, Range> byStart) {

    static final SkippedIds NONE = new SkippedIds(TreePMap.empty());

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

    /** Returns the set of ascending ranges. */
    static SkippedIds of(List<Range> ranges) {
        SkippedIds ids = NONE;
        for (Range range : ranges) ids = ids.with(range.start, range.end);
        return ids;
    }

    Collection<Range> ranges() {
        return byStart.values();
    }

    boolean contains(long id) {
        var floor = byStart.floorEntry(id);
        return floor != null && floor.getValue().contains(id);
    }

    /**
     * Returns this set plus the possibly empty range from {@code start} (inclusive) to {@code end}
     * (exclusive). The range must be above all ids in this set.
     */
    SkippedIds with(long start, long end) {
        if (start == end) return this;
        var added = new Range(start, end);
        if (!byStart.isEmpty() && start <= byStart.lastEntry().getValue().end)
            throw new IllegalArgumentException("range out of order: " + added);
        return new SkippedIds(byStart.plus(start, added));
    }

    SkippedIds without(long id) {
        if (!contains(id)) return this;
        Range range = byStart.floorEntry(id).getValue();
        var left = byStart.minus(range.start);
        if (range.start < id) left = left.plus(range.start, new Range(range.start, id));
        if (id + 1 < range.end) left = left.plus(id + 1, new Range(id + 1, range.end));
        return new SkippedIds(left);
    }
}
