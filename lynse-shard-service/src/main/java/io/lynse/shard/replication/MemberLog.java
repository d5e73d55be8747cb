package io.lynse.shard.replication;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The protocol's bookkeeping for the local log: LSN ranges, epochs, write ids and cached results.
 * It holds no entry data. The log itself is the engine's {@code ReplicatedLog}, on which the {@link
 * Effect}s are executed.
 *
 * <p>Owned by one {@link MemberCore}.
 */
public final class MemberLog {

    private final int deduplicationWindow;
    // Write ids of the entries that are not applied yet.
    private final TreeMap<Lsn, RequestKey> unapplied = new TreeMap<>();
    private final Map<RequestKey, Lsn> lsnByWriteId = new HashMap<>();
    // Oldest first.
    private final LinkedHashMap<RequestKey, CachedWrite> results = new LinkedHashMap<>();

    private Lsn first = Lsn.NONE;
    private EpochHistory history = EpochHistory.EMPTY;
    private Lsn durable = Lsn.NONE;
    private Lsn applied = Lsn.NONE;
    // Committed and submitted for applying, but possibly not applied yet.
    private Lsn submitted = Lsn.NONE;

    /** The cached result of a write id. */
    public record CachedWrite(Lsn lsn, Outcome outcome) {}

    /**
     * The log state that a node recovers from its disk.
     *
     * @param first the first retained LSN, or the next LSN if the log is empty
     * @param history the epochs of the log, all of which is durable
     * @param applied the applied LSN; all entries up to it are committed
     * @param unapplied the write ids of the entries after the applied LSN
     * @param results the cached results, oldest first
     */
    public record Recovered(
            Lsn first,
            EpochHistory history,
            Lsn applied,
            Map<Lsn, RequestKey> unapplied,
            Map<RequestKey, CachedWrite> results) {
        public static final Recovered EMPTY =
                new Recovered(Lsn.NONE.next(), EpochHistory.EMPTY, Lsn.NONE, Map.of(), Map.of());
    }

    MemberLog(Recovered recovered, int deduplicationWindow) {
        this.deduplicationWindow = deduplicationWindow;
        load(recovered);
    }

    /** Resets this state after the local data was replaced. */
    void reset(Recovered recovered) {
        unapplied.clear();
        lsnByWriteId.clear();
        results.clear();
        load(recovered);
    }

    private void load(Recovered recovered) {
        this.first = recovered.first();
        this.history = recovered.history();
        this.durable = recovered.history().last();
        this.applied = recovered.applied();
        this.submitted = recovered.applied();
        recovered.unapplied().forEach(this::trackUnapplied);
        results.putAll(recovered.results());
    }

    /** Returns the first retained LSN, or the next LSN if the log is empty. */
    Lsn first() {
        return first;
    }

    void trimmedTo(Lsn lsn) {
        first = EpochHistory.max(first, lsn);
    }

    EpochHistory history() {
        return history;
    }

    Lsn last() {
        return history.last();
    }

    Lsn durable() {
        return durable;
    }

    Lsn applied() {
        return applied;
    }

    /**
     * Returns the highest LSN submitted for applying. Entries up to it cannot be truncated, even if
     * they are not applied yet.
     */
    Lsn submitted() {
        return submitted;
    }

    /**
     * Records that the entries up to this LSN are submitted for applying, and returns whether that
     * LSN advanced.
     */
    boolean submitUpTo(Lsn upTo) {
        if (upTo.compareTo(submitted) <= 0) return false;
        assert upTo.compareTo(last()) <= 0 : "LSN " + upTo + " is committed beyond " + history;
        submitted = upTo;
        return true;
    }

    /** Returns the LSN of the unapplied entry with this write id, or null if there is none. */
    @Nullable Lsn entryOf(RequestKey id) {
        return lsnByWriteId.get(id);
    }

    @Nullable CachedWrite resultOf(RequestKey id) {
        return results.get(id);
    }

    void append(Epoch epoch, Lsn lsn, @Nullable RequestKey id) {
        history = history.withEntry(epoch, lsn);
        if (id != null) trackUnapplied(lsn, id);
    }

    void onFsynced(Lsn upTo) {
        // An fsync that was requested before a truncation can cover entries that no longer exist.
        durable = EpochHistory.max(durable, EpochHistory.min(upTo, last()));
    }

    /**
     * Removes the entries after {@code keep}.
     *
     * @throws IllegalStateException if this would remove a committed entry that was submitted for
     *     applying
     */
    void truncateTo(Lsn keep) {
        if (keep.compareTo(submitted) < 0) {
            throw new IllegalStateException(
                    "Cannot truncate the log to LSN "
                            + keep
                            + ": entries are applied up to LSN "
                            + submitted);
        }
        history = history.truncatedTo(keep);
        durable = EpochHistory.min(durable, keep);
        var truncated = unapplied.tailMap(keep, false);
        truncated.values().forEach(lsnByWriteId::remove);
        truncated.clear();
    }

    void applied(Lsn lsn, @Nullable RequestKey id, Outcome outcome) {
        assert lsn.compareTo(last()) <= 0 : "LSN " + lsn + " is applied beyond " + history;
        applied = EpochHistory.max(applied, lsn);
        if (id == null) return;
        unapplied.remove(lsn);
        lsnByWriteId.remove(id, lsn);
        if (outcome.isCacheable()) results.putIfAbsent(id, new CachedWrite(lsn, outcome));
        while (!results.isEmpty()
                && results.firstEntry().getValue().lsn().value() + deduplicationWindow
                        <= lsn.value()) {
            results.pollFirstEntry();
        }
    }

    private void trackUnapplied(Lsn lsn, RequestKey id) {
        unapplied.put(lsn, id);
        // The first entry with an id takes effect; a duplicate gets its result.
        lsnByWriteId.putIfAbsent(id, lsn);
    }
}
