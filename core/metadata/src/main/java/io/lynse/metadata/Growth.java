package io.lynse.metadata;

import io.lynse.model.logs.GroupCounts;

/**
 * The state of a cluster whose shard groups follow its nodes. A new group passes three stages,
 * which docs/internals/placement.md describes:
 *
 * <ol>
 *   <li>It is <em>forming</em> while its members start. No request uses it, so it has no data.
 *   <li>It is <em>open</em> once {@code counts} includes it. Queries read it, and new collections
 *       can use it.
 *   <li>It is <em>confirmed</em> once the first group rejects every coordinator whose metadata
 *       lacks it. Only then does it take log events.
 * </ol>
 *
 * @param counts the numbers of open groups. The open groups come first in the image.
 * @param confirmed the number of confirmed groups
 * @param requested the largest number of shards that a client has asked for beyond the open groups,
 *     or 0
 */
public record Growth(GroupCounts counts, int confirmed, int requested) {

    public Growth {
        if (!counts.grows() || confirmed < counts.initial() || confirmed > counts.current()) {
            throw new IllegalArgumentException(
                    confirmed + " confirmed shard groups do not match " + counts);
        }
    }

    /** Returns the state of a new cluster. */
    public static Growth from(int groups) {
        return new Growth(GroupCounts.growingFrom(groups), groups, 0);
    }

    public int open() {
        return counts.current();
    }

    Growth withOpen(int groups, long fromMillis) {
        return new Growth(counts.grownTo(groups, fromMillis), confirmed, requested);
    }

    Growth withConfirmed(int groups) {
        return new Growth(counts, groups, requested);
    }

    Growth withRequested(int groups) {
        return new Growth(counts, confirmed, groups);
    }
}
