package io.lynse.storage.dedup;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.entry.WriteId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Caches the results of entries that have a write id, so that a retry receives the original result
 * and is not applied twice. The table is saved with the catalog. It has two windows:
 *
 * <ul>
 *   <li>Applying an entry sees the results of the previous {@link #WINDOW_LSNS} entries ({@link
 *       #find}). This window depends only on the log, so all members and releases skip the same
 *       entries.
 *   <li>A request that is not yet appended also sees the same number of results with an idempotency
 *       key, at any distance ({@link #findBeforeAppend}). This window only keeps a retry out of the
 *       log. It may therefore differ between members, and it is shorter after release 0.5.0 or
 *       older has written the catalog.
 * </ul>
 *
 * <p>The size of one result is bounded ({@link CachedResult}), which bounds the table.
 *
 * <p>The table also records the LSNs of skipped entries ({@link #isSkipped}): duplicates, and
 * entries that a sealed collection rejected. A replay that starts before the catalog's LSN has
 * neither the window nor the catalog of that time, so it could not detect them.
 *
 * <p>Only the apply thread writes to the table. Any thread may read it.
 */
public final class DeduplicationTable {

    /**
     * The number of entries for which applying sees a result. It is not configurable, because all
     * members must use the same value.
     */
    static final int WINDOW_LSNS = 65_536;

    /**
     * The maximum number of entries that can be appended between a caller's read of the last LSN
     * and its own append.
     */
    private static final int IN_FLIGHT_MAX = 10_000;

    /** An LSN and its entry in a tree. */
    private static final int SKIPPED_HEAP_BYTES = 64;

    /**
     * Returns whether an entry after {@code since} will still be in the table when an entry that is
     * appended now is applied.
     */
    public static boolean covers(Lsn since, Lsn last) {
        return last.value() - since.value() < WINDOW_LSNS - IN_FLIGHT_MAX;
    }

    /**
     * An immutable copy of the table.
     *
     * @param results the cached results, oldest first
     * @param skipped the LSNs of the entries that a replay must skip
     */
    public record Image(List<CachedResult> results, List<Lsn> skipped) {
        public static final Image EMPTY = new Image(List.of(), List.of());
    }

    /**
     * The idempotency keys in the table.
     *
     * @param duration the table has every key that was applied within this time. It is at most the
     *     time since the table was loaded.
     */
    public record KeyWindow(int keys, Duration duration) {}

    /** The time serves only {@link #keyWindow}, and never affects a result. */
    private record KeyedResult(CachedResult result, long addedNanos) {}

    private final int windowLsns;
    private final LongSupplier nanos;

    // Both maps are in LSN order, and a write id is in at most one of them.
    private final LinkedHashMap<WriteId, CachedResult> unkeyed = new LinkedHashMap<>();
    private final LinkedHashMap<WriteId, KeyedResult> keyed = new LinkedHashMap<>();
    private final TreeSet<Lsn> skipped = new TreeSet<>();
    private long keyWindowStartNanos;
    private long resultBytes;

    public DeduplicationTable(Image image) {
        this(image, WINDOW_LSNS, System::nanoTime);
    }

    DeduplicationTable(Image image, int windowLsns, LongSupplier nanos) {
        this.windowLsns = windowLsns;
        this.nanos = nanos;
        keyWindowStartNanos = nanos.getAsLong();
        image.results().forEach(this::add);
        skipped.addAll(image.skipped());
    }

    /**
     * Returns the cached result for a write id as seen by an entry at LSN {@code at}, or null if
     * there is none or it has expired.
     */
    public synchronized @Nullable CachedResult find(WriteId id, Lsn at) {
        CachedResult found = get(id);
        return found != null && at.value() - found.lsn().value() <= windowLsns ? found : null;
    }

    /**
     * Like {@link #find}, but also returns older results with an idempotency key. Applying an entry
     * must never depend on this method.
     */
    public synchronized @Nullable CachedResult findBeforeAppend(WriteId id, Lsn at) {
        KeyedResult found = keyed.get(id);
        return found != null ? found.result() : find(id, at);
    }

    /** Records an entry that was applied, or that is in the log and will be applied. */
    public synchronized void put(CachedResult result) {
        evictExpired(result.lsn());
        if (!result.writeId().equals(WriteId.NONE) && result.isFinal()) add(result);
    }

    /** Records the result of an entry whose application was deferred. */
    public synchronized void resolve(CachedResult result) {
        CachedResult before = get(result.writeId());
        if (before != null && before.isUnresolved() && before.lsn().equals(result.lsn())) {
            resultBytes += result.heapBytes() - before.heapBytes();
            unkeyed.replace(result.writeId(), result);
            keyed.computeIfPresent(
                    result.writeId(), (_, old) -> new KeyedResult(result, old.addedNanos()));
        }
    }

    /** Estimates the heap that the table holds. */
    public synchronized long heapBytes() {
        return resultBytes + (long) SKIPPED_HEAP_BYTES * skipped.size();
    }

    public synchronized KeyWindow keyWindow() {
        return new KeyWindow(
                keyed.size(), Duration.ofNanos(nanos.getAsLong() - keyWindowStartNanos));
    }

    /** Records that an entry changed nothing, and that a replay must skip it. */
    public synchronized void markSkipped(Lsn lsn) {
        skipped.add(lsn);
    }

    public synchronized boolean isSkipped(Lsn lsn) {
        return skipped.contains(lsn);
    }

    /** Discards the skipped LSNs up to a bound. Those entries must never be replayed again. */
    public synchronized void discardSkippedUpTo(Lsn upTo) {
        skipped.headSet(upTo, true).clear();
    }

    public synchronized Image image() {
        List<CachedResult> results =
                Stream.concat(
                                unkeyed.values().stream(),
                                keyed.values().stream().map(KeyedResult::result))
                        .sorted(Comparator.comparing(CachedResult::lsn))
                        .toList();
        return new Image(results, List.copyOf(skipped));
    }

    private @Nullable CachedResult get(WriteId id) {
        KeyedResult found = keyed.get(id);
        return found != null ? found.result() : unkeyed.get(id);
    }

    private void add(CachedResult result) {
        CachedResult replaced = get(result.writeId());
        resultBytes += result.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
        // An expired result may still be present; the new one must go to the end.
        unkeyed.remove(result.writeId());
        keyed.remove(result.writeId());
        if (result.digest() == 0) {
            unkeyed.put(result.writeId(), result);
            return;
        }
        keyed.put(result.writeId(), new KeyedResult(result, nanos.getAsLong()));
        // An entry has at most one result, so the evicted one is also outside the window of LSNs.
        if (keyed.size() > windowLsns) {
            KeyedResult evicted = keyed.pollFirstEntry().getValue();
            keyWindowStartNanos = evicted.addedNanos();
            resultBytes -= evicted.result().heapBytes();
        }
    }

    private void evictExpired(Lsn now) {
        Collection<CachedResult> all = unkeyed.values();
        for (var oldest = all.iterator(); oldest.hasNext(); ) {
            CachedResult result = oldest.next();
            if (now.value() - result.lsn().value() < windowLsns) return;
            resultBytes -= result.heapBytes();
            oldest.remove();
        }
    }
}
