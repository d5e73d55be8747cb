package io.lynse.shard.replication;

import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The protocol's bookkeeping for the local log: LSN ranges, epochs, write ids and cached results. It holds no entry data. The log itself is the engine's {@code ReplicatedLog}, on which the {@link Effect}s are executed.
 * <p>Owned by one {@link MemberCore}.
 */
public final class MemberLog {

    private final int rememberedLsns;
    private final TreeMap<Lsn, WriteId> waiting = new TreeMap<>(); // write ids of the entries that are not applied yet
    private final Map<WriteId, Lsn> entries = new HashMap<>();
    private final LinkedHashMap<WriteId, Remembered> results = new LinkedHashMap<>(); // oldest first

    private Lsn first = Lsn.NONE;
    private EpochHistory history = EpochHistory.EMPTY;
    private Lsn durable = Lsn.NONE;
    private Lsn applied = Lsn.NONE;
    private Lsn ordered = Lsn.NONE; // committed and submitted for applying, but possibly not applied yet

    /** The cached result of a write id. */
    public record Remembered(Lsn lsn, Outcome outcome) {}

    /**
     * The log state that a node recovers from its disk.
     *
     * @param first the first retained LSN, or the next LSN if the log is empty
     * @param history the epochs of the log, all of which is durable
     * @param applied the applied LSN; all entries up to it are committed
     * @param waiting the write ids of the entries after the applied LSN
     * @param results the cached results, oldest first
     */
    public record Found(Lsn first, EpochHistory history, Lsn applied, Map<Lsn, WriteId> waiting, Map<WriteId, Remembered> results) {
        public static final Found NOTHING = new Found(Lsn.NONE.next(), EpochHistory.EMPTY, Lsn.NONE, Map.of(), Map.of());
    }

    MemberLog(Found found, int rememberedLsns) {
        this.rememberedLsns = rememberedLsns;
        begin(found);
    }

    /** Resets this state after the local data was replaced. */
    void replacedBy(Found found) {
        waiting.clear();
        entries.clear();
        results.clear();
        begin(found);
    }

    private void begin(Found found) {
        this.first = found.first();
        this.history = found.history();
        this.durable = found.history().last();
        this.applied = found.applied();
        this.ordered = found.applied();
        found.waiting().forEach(this::waits);
        results.putAll(found.results());
    }

    /** Returns the first retained LSN, or the next LSN if the log is empty. */
    Lsn first() {
        return first;
    }

    void trimmedTo(Lsn lsn) {
        first = EpochHistory.later(first, lsn);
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

    /** Returns the highest LSN submitted for applying. Entries up to it cannot be truncated, even if they are not applied yet. */
    Lsn ordered() {
        return ordered;
    }

    /** Records that the entries up to this LSN are submitted for applying, and returns whether that LSN advanced. */
    boolean order(Lsn upTo) {
        if (upTo.compareTo(ordered) <= 0) return false;
        ordered = upTo;
        return true;
    }

    /** Returns the LSN of the unapplied entry with this write id, or null if there is none. */
    @Nullable Lsn entryOf(WriteId id) {
        return entries.get(id);
    }

    @Nullable Remembered resultOf(WriteId id) {
        return results.get(id);
    }

    void append(Epoch epoch, Lsn lsn, @Nullable WriteId id) {
        history = history.with(epoch, lsn);
        if (id != null) waits(lsn, id);
    }

    void forced(Lsn upTo) {
        // An fsync that was requested before a truncation can cover entries that no longer exist.
        durable = EpochHistory.later(durable, EpochHistory.earlier(upTo, last()));
    }

    /**
     * Removes the entries after {@code keep}.
     *
     * @throws IllegalStateException if this would remove a committed entry that was submitted for applying
     */
    void cutTo(Lsn keep) {
        if (keep.compareTo(ordered) < 0) throw new IllegalStateException("Cannot truncate the log to LSN " + keep + ": entries are applied up to LSN " + ordered);
        history = history.cutTo(keep);
        durable = EpochHistory.earlier(durable, keep);
        var gone = waiting.tailMap(keep, false);
        gone.values().forEach(entries::remove);
        gone.clear();
    }

    void applied(Lsn lsn, @Nullable WriteId id, Outcome outcome) {
        applied = EpochHistory.later(applied, lsn);
        if (id == null) return;
        waiting.remove(lsn);
        entries.remove(id, lsn);
        if (outcome.isRemembered()) results.putIfAbsent(id, new Remembered(lsn, outcome));
        while (!results.isEmpty() && results.firstEntry().getValue().lsn().value() + rememberedLsns <= lsn.value()) results.pollFirstEntry();
    }

    private void waits(Lsn lsn, WriteId id) {
        waiting.put(lsn, id);
        entries.putIfAbsent(id, lsn); // the first entry with an id takes effect; a duplicate gets its result
    }
}
