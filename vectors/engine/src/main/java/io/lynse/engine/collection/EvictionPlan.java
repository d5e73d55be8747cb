package io.lynse.engine.collection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * The collections to close, and the collections that need a checkpoint first. The least recently
 * used ones go first, with three exceptions:
 *
 * <ul>
 *   <li>Large collections may keep three quarters of the limit, so a sweep over small collections
 *       unloads no graph.
 *   <li>Uncommitted collections may keep an eighth of the limit, so one checkpoint serves many.
 *   <li>Index work is interrupted only above the {@link #ceiling}.
 * </ul>
 */
record EvictionPlan<T>(List<T> close, List<T> commit) {
    private static final int OVERSHOOT_MIN = 16;

    /** What an open collection is doing. */
    enum Activity {
        IDLE,
        /** The last commit lacks an entry or a merge. */
        UNCOMMITTED,
        /** A merge, an index build or a verification is unfinished, and can be resumed. */
        INDEXING,
        /** A request, an erasure, a replay or a failure keeps the collection open. */
        HELD
    }

    record Candidate<T>(T collection, long lastUse, boolean isLarge) {}

    /** Returns the number of open collections from which opening another one has to wait. */
    static int ceiling(int limit) {
        return limit + Math.max(OVERSHOOT_MIN, limit / 4);
    }

    /**
     * @param activity is called only until the plan has enough collections
     */
    static <T> EvictionPlan<T> of(
            List<Candidate<T>> open, int limit, Function<T, Activity> activity) {
        var oldestFirst = new ArrayList<>(open);
        oldestFirst.sort(Comparator.comparingLong(Candidate::lastUse));
        long excessLarge = open.stream().filter(Candidate::isLarge).count() - limit * 3L / 4;
        var close = new ArrayList<T>();
        var uncommitted = new ArrayList<T>();
        int remaining = open.size();
        for (Candidate<T> each : oldestFirst) {
            if (remaining <= limit) break;
            if (each.isLarge && excessLarge-- <= 0) continue;
            Activity now = activity.apply(each.collection);
            if (now == Activity.IDLE || (now == Activity.INDEXING && remaining >= ceiling(limit))) {
                close.add(each.collection);
                remaining--;
            } else if (now == Activity.UNCOMMITTED) {
                uncommitted.add(each.collection);
                if (uncommitted.size() > limit / 8) remaining--;
            }
        }
        boolean needsCheckpoint = uncommitted.size() > limit / 8 || remaining >= ceiling(limit);
        return new EvictionPlan<>(close, needsCheckpoint ? uncommitted : List.of());
    }
}
