package io.lynse.coordinator.routing;

import io.lynse.coordinator.routing.ReadKind.ApproximateSearch;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Remembers the approximate searches that did not run on their usual member, so that their later
 * pages follow them. The table has a fixed size, and a collision replaces the older search.
 * Thread-safe.
 */
final class MovedSearches {
    private static final int SLOTS = 1 << 14;
    private static final long LIFETIME_NANOS = Duration.ofMinutes(1).toNanos();

    private record Entry(
            ShardGroupId group, ApproximateSearch search, String member, long atNanos) {
        boolean isFor(ShardGroupId otherGroup, ApproximateSearch otherSearch) {
            return search.equals(otherSearch) && group.equals(otherGroup);
        }
    }

    private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(SLOTS);

    /** Returns the address of the member that the search moved to, or null. */
    @Nullable String find(ShardGroupId group, ApproximateSearch search, long nowNanos) {
        Entry entry = entries.get(slot(group, search));
        return entry != null
                        && entry.isFor(group, search)
                        && nowNanos - entry.atNanos < LIFETIME_NANOS
                ? entry.member
                : null;
    }

    void put(ShardGroupId group, ApproximateSearch search, String member, long nowNanos) {
        entries.set(slot(group, search), new Entry(group, search, member, nowNanos));
    }

    void remove(ShardGroupId group, ApproximateSearch search) {
        int slot = slot(group, search);
        Entry entry = entries.get(slot);
        if (entry != null && entry.isFor(group, search)) entries.compareAndSet(slot, entry, null);
    }

    private static int slot(ShardGroupId group, ApproximateSearch search) {
        return (int) MemberChoice.mix(((long) group.hashCode() << 32) + search.key()) & (SLOTS - 1);
    }
}
