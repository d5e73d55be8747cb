package io.lynse.storage.dedup;

import io.lynse.model.Lsn;
import io.lynse.storage.entry.WriteId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of the latest entries that have a write id, so that a retry receives the original result and is not applied twice. The table is part of the applied state: it depends only on the log, is saved with the catalog, and is equal on every member.
 *
 * <p>A result is kept for {@link #LSNS} entries. The window is measured only in LSNs, so that every member evicts a result at the same entry. The size of one result is bounded ({@link Remembered}), which bounds the table.
 *
 * <p>A duplicate entry changes nothing. Duplicates are recorded by LSN ({@link #isRepeat}), because a replay that starts before the catalog's LSN no longer has the window of that time and could not detect them.
 *
 * <p>Only the apply thread writes to the table. Any thread may read it.
 */
public final class WriteMemory {

    /** The number of entries after which a result is evicted. It is not configurable, because all members must use the same value. */
    static final int LSNS = 65_536;

    /** The maximum number of entries that can be appended between a caller's read of the last LSN and its own append. */
    private static final int UNDER_WAY_MAX = 10_000;

    /** Returns whether an entry after {@code since} will still be in the table when an entry that is appended now is applied. */
    public static boolean covers(Lsn since, Lsn last) {
        return last.value() - since.value() < LSNS - UNDER_WAY_MAX;
    }

    /**
     * An immutable copy of the table.
     *
     * @param remembered the cached results, oldest first
     * @param repeats the LSNs of duplicate entries
     */
    public record Image(List<Remembered> remembered, List<Lsn> repeats) {
        public static final Image EMPTY = new Image(List.of(), List.of());
    }

    private final int lsns;
    private final LinkedHashMap<WriteId, Remembered> byId = new LinkedHashMap<>();
    private final TreeSet<Lsn> repeats = new TreeSet<>();

    public WriteMemory(Image image) {
        this(image, LSNS);
    }

    public WriteMemory(Image image, int lsns) {
        this.lsns = lsns;
        image.remembered().forEach(each -> byId.put(each.writeId(), each));
        repeats.addAll(image.repeats());
    }

    /** Returns the cached result for a write id as seen by an entry at LSN {@code at}, or null if there is none or it has expired. */
    public synchronized @Nullable Remembered find(WriteId id, Lsn at) {
        if (id.equals(WriteId.NONE)) return null;
        Remembered found = byId.get(id);
        return found != null && at.value() - found.lsn().value() <= lsns ? found : null;
    }

    /** Records an entry that was applied, or that is in the log and will be applied. */
    public synchronized void remember(Remembered done) {
        forget(done.lsn());
        if (done.writeId().equals(WriteId.NONE) || done.cameTooEarly()) return;
        byId.remove(done.writeId()); // an expired result may still be present; the new one must go to the end
        byId.put(done.writeId(), done);
    }

    /** Records the result of an entry whose application was deferred. */
    public synchronized void resolve(Remembered done) {
        Remembered before = byId.get(done.writeId());
        if (before != null && before.isUnresolved() && before.lsn().equals(done.lsn())) byId.replace(done.writeId(), done);
    }

    /** Records that an entry changed nothing because an earlier entry had the same write id. */
    public synchronized void repeated(Lsn lsn) {
        repeats.add(lsn);
    }

    public synchronized boolean isRepeat(Lsn lsn) {
        return repeats.contains(lsn);
    }

    /** Discards the duplicate markers up to an LSN. Those entries must never be replayed again. */
    public synchronized void forgetRepeats(Lsn upTo) {
        repeats.headSet(upTo, true).clear();
    }

    public synchronized Image image() {
        return new Image(List.copyOf(byId.values()), List.copyOf(repeats));
    }

    private void forget(Lsn now) {
        Collection<Remembered> all = byId.values();
        for (var oldest = all.iterator(); oldest.hasNext(); ) {
            if (now.value() - oldest.next().lsn().value() < lsns) return;
            oldest.remove();
        }
    }
}
