package io.lynse.events.model;

import io.lynse.model.logs.GroupCounts;

/**
 * Maps the parts of a request to shard groups. In a cluster that grows, the split into parts does
 * not depend on the current number of groups. A retry therefore has the same parts, and reaches the
 * same groups if it uses the number of its first attempt.
 *
 * @param counts the numbers of groups that were known when the request was split
 * @param groups the number of groups over which the parts are spread
 * @param newestIdNanos the newest timestamp of the entries with a content id, or Long.MIN_VALUE
 */
public record IngestRouting(GroupCounts counts, int groups, long newestIdNanos) {

    /** Returns the routing of a cluster that does not grow. */
    public static IngestRouting fixed(int groups) {
        return new IngestRouting(GroupCounts.fixed(groups), groups, Long.MIN_VALUE);
    }

    public IngestRouting withGroups(int count) {
        return new IngestRouting(counts, count, newestIdNanos);
    }

    /** Returns the index of a part's group. */
    public int groupOf(IngestPart part, int rotation) {
        return (part.shard() + rotation) % groups;
    }

    /**
     * Returns the window that lets the groups of the request's ids cover as many as twelve groups
     * do. A cluster that grows has the format level for it.
     */
    public IdWindowSize idWindow() {
        return counts.grows()
                ? IdWindowSize.forGroups(counts.at(newestIdNanos))
                : IdWindowSize.ORIGINAL;
    }

    /**
     * Returns whether the cluster has grown in a way that moves an entry of the request. Another
     * attempt could then store that entry in another group.
     */
    public boolean isOutdated(GroupCounts current) {
        return counts.grows() && current.at(newestIdNanos) != counts.at(newestIdNanos);
    }
}
