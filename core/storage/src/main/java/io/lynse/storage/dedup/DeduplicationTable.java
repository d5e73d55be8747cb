package io.lynse.storage.dedup;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.entry.WriteId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;

/**
 * Caches the results of the latest entries that have a write id, so that a retry receives the
 * original result and is not applied twice. The table is part of the applied state: it depends only
 * on the log, is saved with the catalog, and is equal on every member.
 *
 * <p>A result is kept for {@link #WINDOW_LSNS} entries. The window is measured only in LSNs, so
 * that every member evicts a result at the same entry. The size of one result is bounded ({@link
 * CachedResult}), which bounds the table.
 *
 * <p>The table also records the LSNs of skipped entries ({@link #isSkipped}): duplicates, and
 * entries that a sealed collection rejected. A replay that starts before the catalog's LSN has
 * neither the window nor the catalog of that time, so it could not detect them.
 *
 * <p>Only the apply thread writes to the table. Any thread may read it.
 */
public final class DeduplicationTable {

    /**
     * The number of entries after which a result is evicted. It is not configurable, because all
     * members must use the same value.
     */
    static final int WINDOW_LSNS = 65_536;

    /**
     * The maximum number of entries that can be appended between a caller's read of the last LSN
     * and its own append.
     */
    private static final int IN_FLIGHT_MAX = 10_000;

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

    private final int windowLsns;
    private final LinkedHashMap<WriteId, CachedResult> byId = new LinkedHashMap<>();
    private final TreeSet<Lsn> skipped = new TreeSet<>();

    public DeduplicationTable(Image image) {
        this(image, WINDOW_LSNS);
    }

    public DeduplicationTable(Image image, int windowLsns) {
        this.windowLsns = windowLsns;
        image.results().forEach(each -> byId.put(each.writeId(), each));
        skipped.addAll(image.skipped());
    }

    /**
     * Returns the cached result for a write id as seen by an entry at LSN {@code at}, or null if
     * there is none or it has expired.
     */
    public synchronized @Nullable CachedResult find(WriteId id, Lsn at) {
        if (id.equals(WriteId.NONE)) return null;
        CachedResult found = byId.get(id);
        return found != null && at.value() - found.lsn().value() <= windowLsns ? found : null;
    }

    /** Records an entry that was applied, or that is in the log and will be applied. */
    public synchronized void put(CachedResult result) {
        evictExpired(result.lsn());
        if (result.writeId().equals(WriteId.NONE) || !result.isFinal()) return;
        // An expired result may still be present; the new one must go to the end.
        byId.remove(result.writeId());
        byId.put(result.writeId(), result);
    }

    /** Records the result of an entry whose application was deferred. */
    public synchronized void resolve(CachedResult result) {
        CachedResult before = byId.get(result.writeId());
        if (before != null && before.isUnresolved() && before.lsn().equals(result.lsn())) {
            byId.replace(result.writeId(), result);
        }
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
        return new Image(List.copyOf(byId.values()), List.copyOf(skipped));
    }

    private void evictExpired(Lsn now) {
        Collection<CachedResult> all = byId.values();
        for (var oldest = all.iterator(); oldest.hasNext(); ) {
            if (now.value() - oldest.next().lsn().value() < windowLsns) return;
            oldest.remove();
        }
    }
}
