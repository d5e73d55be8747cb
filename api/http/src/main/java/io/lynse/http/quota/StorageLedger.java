package io.lynse.http.quota;

import static io.lynse.http.auth.KeyQuota.Kind.MAX_STREAMS;
import static io.lynse.http.auth.KeyQuota.Kind.STORED_BYTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.KeyScope;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Estimates the use of each scope as the last measurement plus the writes that this process has
 * admitted since. An item that cannot be measured keeps its estimate. The class has no clock and no
 * I/O, and is thread-safe.
 */
final class StorageLedger {
    /** Even the smallest quota leaves this room for definitions. */
    private static final long DEFINITION_BYTES_MIN = 64 << 10;

    /** The data in a scope. Definitions are counted apart, so they take no room from data. */
    record Use(long bytes, long definitionBytes, long streams) {
        Use plus(Use other) {
            return new Use(
                    bytes + other.bytes,
                    definitionBytes + other.definitionBytes,
                    streams + other.streams);
        }
    }

    /**
     * The decision about a write.
     *
     * @param reserved the bytes that must be passed to {@link #settle}
     * @param overBytes why the whole write is refused, or null
     * @param overStreams why each of some new streams is refused
     * @param restsOnEstimate whether the measured bytes alone would leave room for the write
     */
    record Decision(
            Map<StoredItem, Long> reserved,
            @Nullable Excess overBytes,
            Map<String, Excess> overStreams,
            boolean restsOnEstimate) {
        boolean admitsAll() {
            return overBytes == null && overStreams.isEmpty();
        }
    }

    /** The sizes as of one measurement, and their sums by scope. */
    private record Baseline(ItemSizes bytes, Map<KeyScope, Use> sums) {
        Use of(KeyScope scope) {
            return sums.computeIfAbsent(scope, _ -> sum(bytes.candidates(scope), scope, _ -> true));
        }
    }

    private volatile Baseline baseline = new Baseline(new ItemSizes(), new ConcurrentHashMap<>());

    /** The admitted bytes that the baseline may lack, including those of running writes. */
    @GuardedBy("this")
    private final ItemSizes pending = new ItemSizes();

    /** The part of {@link #pending} whose writes have ended since the last measurement began. */
    @GuardedBy("this")
    private Map<StoredItem, Long> ended = new HashMap<>();

    /** The sums of {@link #pending}. A sum lacks the later writes of keys with another scope. */
    @GuardedBy("this")
    private final Map<KeyScope, Use> pendingSums = new HashMap<>();

    Use useOf(KeyScope scope) {
        Use _ = baseline.of(scope); // The first sum can be slow, so it runs without the lock.
        synchronized (this) {
            return baseline.of(scope).plus(pendingOf(scope));
        }
    }

    @GuardedBy("this")
    private Use pendingOf(KeyScope scope) {
        Use known = pendingSums.get(scope);
        if (known != null) return known;
        Use sum = sum(pending.candidates(scope), scope, item -> !baseline.bytes.contains(item));
        pendingSums.put(scope, sum);
        return sum;
    }

    /**
     * Decides about a write, and reserves its bytes if it is admitted.
     *
     * @param write a positive size for each item
     * @param inPart whether to reserve the rest if some streams are refused
     */
    Decision reserve(Map<StoredItem, Long> write, List<Allowance> allowances, boolean inPart) {
        for (Allowance allowance : allowances) {
            Use _ = baseline.of(allowance.scope());
        }
        synchronized (this) {
            Map<String, Excess> overStreams = refusedStreams(write, allowances);
            var rest = new HashMap<>(write);
            overStreams.keySet().forEach(stream -> rest.remove(new StoredItem.Events(stream)));
            var sums = new HashMap<KeyScope, Use>();
            for (Allowance allowance : allowances) {
                KeyScope scope = allowance.scope();
                Use added = sum(rest, scope, this::isNew);
                Excess excess = excessOf(allowance, useOf(scope), added);
                if (excess != null) {
                    boolean measuredFits = excessOf(allowance, baseline.of(scope), added) == null;
                    return new Decision(Map.of(), excess, overStreams, measuredFits);
                }
                sums.put(scope, pendingOf(scope).plus(added));
            }
            if (!inPart && !overStreams.isEmpty())
                return new Decision(Map.of(), null, overStreams, false);
            pendingSums.putAll(sums);
            rest.forEach(pending::add);
            return new Decision(rest, null, overStreams, false);
        }
    }

    private static @Nullable Excess excessOf(Allowance allowance, Use used, Use added) {
        long limit = allowance.quota().limit(STORED_BYTES);
        if (added.bytes > 0 && used.bytes > limit - added.bytes)
            return new Excess(allowance, STORED_BYTES, used.bytes, added.bytes);
        long room = Math.max(limit, DEFINITION_BYTES_MIN) - added.definitionBytes;
        if (added.definitionBytes > 0 && used.definitionBytes > room)
            return new Excess(
                    allowance, STORED_BYTES, used.definitionBytes, added.definitionBytes, true);
        return null;
    }

    private Map<String, Excess> refusedStreams(
            Map<StoredItem, Long> write, List<Allowance> allowances) {
        var refused = new HashMap<String, Excess>();
        for (Allowance allowance : allowances) {
            long streams = useOf(allowance.scope()).streams;
            for (StoredItem item : write.keySet()) {
                if (!(item instanceof StoredItem.Events(String stream))
                        || !isNew(item)
                        || !item.isIn(allowance.scope())
                        || refused.containsKey(stream)) continue;
                if (streams < allowance.quota().limit(MAX_STREAMS)) streams++;
                else refused.put(stream, new Excess(allowance, MAX_STREAMS, streams, 1));
            }
        }
        return refused;
    }

    private synchronized boolean isNew(StoredItem item) {
        return !baseline.bytes.contains(item) && !pending.contains(item);
    }

    /** Ends a write. If it has certainly stored nothing, its bytes no longer count. */
    synchronized void settle(Map<StoredItem, Long> reserved, boolean mayBeStored) {
        if (mayBeStored) {
            reserved.forEach((item, bytes) -> ended.merge(item, bytes, Long::sum));
        } else {
            release(reserved);
        }
    }

    @GuardedBy("this")
    private void release(Map<StoredItem, Long> part) {
        part.forEach(pending::subtract);
        pendingSums.clear();
    }

    /**
     * Replaces the baseline. The measurement includes only the writes that ended before it began,
     * so all others stay pending. Calls must not overlap.
     *
     * @param meter must not throw
     * @return whether the measurement was complete
     */
    boolean update(Supplier<Measurement> meter) {
        Map<StoredItem, Long> included;
        synchronized (this) {
            included = ended;
            ended = new HashMap<>();
        }
        Measurement measured = meter.get();
        var bytes = new ItemSizes();
        measured.bytes().forEach(bytes::add);
        BiConsumer<StoredItem, Long> keepIfUnknown =
                (item, estimate) -> {
                    if (!measured.bytes().containsKey(item) && measured.isUnknown().test(item))
                        bytes.add(item, estimate);
                };
        baseline.bytes.forEach(keepIfUnknown);
        included.forEach(keepIfUnknown);
        synchronized (this) {
            baseline = new Baseline(bytes, new ConcurrentHashMap<>());
            release(included);
        }
        return measured.isComplete();
    }

    private static Use sum(
            Map<StoredItem, Long> items, KeyScope scope, Predicate<StoredItem> countsAsStream) {
        long bytes = 0;
        long definitionBytes = 0;
        long streams = 0;
        for (Map.Entry<StoredItem, Long> each : items.entrySet()) {
            if (!each.getKey().isIn(scope)) continue;
            switch (each.getKey()) {
                case StoredItem.Definition _, StoredItem.Database _ ->
                        definitionBytes += each.getValue();
                case StoredItem.Rows _, StoredItem.Events _, StoredItem.Snapshots _ ->
                        bytes += each.getValue();
            }
            if (each.getKey() instanceof StoredItem.Events && countsAsStream.test(each.getKey()))
                streams++;
        }
        return new Use(bytes, definitionBytes, streams);
    }
}
