package io.lynse.model.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The numbers of shard groups that a cluster has had. A retried event must reach the group that
 * recognizes it, so the routing of events depends on the earlier numbers too.
 *
 * @param grows whether the cluster adds groups as nodes join
 * @param initial the number of home groups. It never changes in a cluster that grows.
 * @param steps the later numbers, oldest first
 */
public record GroupCounts(boolean grows, int initial, List<Step> steps) {
    /** The largest number of groups to which a cluster grows. */
    public static final int GROWN_MAX = 100;

    /**
     * The number of groups of a cluster that forms without support for growth. A cluster that grows
     * adds up to this many on request, and deduplicates as many ids as such a cluster.
     */
    public static final int FIXED_DEFAULT = 12;

    /**
     * One increase of the number of groups.
     *
     * @param fromMillis the first event time, in Unix time, at which entries with a content id use
     *     this number
     */
    public record Step(int groups, long fromMillis) {}

    public GroupCounts {
        steps = List.copyOf(steps);
        var previous = new Step(initial, Long.MIN_VALUE);
        for (Step step : steps) {
            if (!grows || step.groups <= previous.groups || step.fromMillis < previous.fromMillis)
                throw new IllegalArgumentException(
                        "the numbers of shard groups must increase: " + initial + ", " + steps);
            previous = step;
        }
    }

    public static GroupCounts fixed(int groups) {
        return new GroupCounts(false, groups, List.of());
    }

    public static GroupCounts growingFrom(int groups) {
        return new GroupCounts(true, groups, List.of());
    }

    public int current() {
        return steps.isEmpty() ? initial : steps.getLast().groups;
    }

    /** Returns the number of groups over which entries with this timestamp are spread. */
    public int at(long timeNanos) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            if (timeNanos >= TimeUnit.MILLISECONDS.toNanos(step.fromMillis)) return step.groups;
        }
        return initial;
    }

    /** Returns every number that the cluster has had, starting with the current one. */
    public List<Integer> newestFirst() {
        var counts = new ArrayList<Integer>();
        steps.reversed().forEach(step -> counts.add(step.groups));
        counts.add(initial);
        return counts;
    }

    /** Adds a step. It starts at the given time, but not before the previous step. */
    public GroupCounts grownTo(int groups, long fromMillis) {
        var next = new ArrayList<>(steps);
        long earliest = steps.isEmpty() ? Long.MIN_VALUE : steps.getLast().fromMillis;
        next.add(new Step(groups, Math.max(earliest, fromMillis)));
        return new GroupCounts(grows, initial, next);
    }
}
