package io.lynse.memory;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which query gives way when a budget is exhausted. One API key may use a whole budget
 * while it is idle. If another key then needs no more than an equal share, the key that holds the
 * most loses its largest query.
 */
final class FairMemory {

    private FairMemory() {}

    /** The memory that one query holds in a budget. */
    record Holding(MemoryHolder holder, long bytes) {}

    /**
     * Returns the query that must end so that a key gets its memory, or null if the key must be
     * refused. The query may already be cancelled, and about to release its memory.
     *
     * @param others the holdings of all queries except the one that asks
     * @param wantedBytes the total that the asking query needs
     */
    static @Nullable MemoryHolder victim(
            List<Holding> others, String key, long wantedBytes, long bytesMax) {
        var bytesByKey = new HashMap<>(Map.of(key, wantedBytes));
        others.forEach(each -> bytesByKey.merge(each.holder.owner(), each.bytes, Long::sum));
        long equalShare = bytesMax / bytesByKey.size();
        if (bytesByKey.getOrDefault(key, 0L) > equalShare) return null;
        Comparator<Holding> byKeyTotal =
                Comparator.comparingLong(each -> bytesByKey.getOrDefault(each.holder.owner(), 0L));
        return others.stream()
                .filter(each -> bytesByKey.getOrDefault(each.holder.owner(), 0L) > equalShare)
                .max(
                        byKeyTotal
                                .thenComparing(each -> each.holder.isCancelled())
                                .thenComparingLong(Holding::bytes))
                .map(Holding::holder)
                .orElse(null);
    }
}
