package io.lynse.tests.simulation;

import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.Checksum;
import io.lynse.shard.replication.MemberLog.CachedWrite;
import io.lynse.shard.replication.RequestKey;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.TreeMap;

/**
 * The applied state of a simulated node: its rows, its cached write results, and any injected
 * corruption.
 */
final class SimRows {

    /**
     * A corrupt value.
     *
     * @param detectable whether the row's own checksum detects the corruption
     */
    private record CorruptValue(long value, boolean detectable) {}

    /**
     * The checksum of all rows.
     *
     * @param value the sum of the rows' hashes
     */
    record RowsChecksum(long value) implements Checksum {}

    private final TreeMap<Integer, Long> values = new TreeMap<>();
    // The corrupt values of rows, until they are overwritten.
    private final TreeMap<Integer, CorruptValue> corruptRows = new TreeMap<>();
    private final LinkedHashMap<RequestKey, CachedWrite> results = new LinkedHashMap<>();

    /**
     * Applies an entry. Its condition is evaluated only against the applied state. An entry whose
     * write id was already applied changes nothing.
     */
    SimEntry.Done apply(long lsn, SimEntry entry) {
        if (entry.isChecksum()) return new SimEntry.Done(true);
        CachedWrite cached = results.get(entry.writeId());
        if (cached != null) return (SimEntry.Done) cached.outcome();
        SimEntry.Change change = entry.change();
        boolean exists = values.containsKey(change.key());
        boolean done =
                switch (change.kind()) {
                    case ADD -> !exists;
                    case PUT -> true;
                    case DELETE -> exists;
                    case CHECKSUM ->
                            throw new IllegalArgumentException("a checksum entry changes nothing");
                };
        if (done) corruptRows.remove(change.key());
        if (done && change.kind() == SimEntry.Kind.DELETE) {
            values.remove(change.key());
        } else if (done) values.put(change.key(), change.value());
        var outcome = new SimEntry.Done(done);
        results.put(entry.writeId(), new CachedWrite(new Lsn(lsn), outcome));
        return outcome;
    }

    /** Returns the value that was last written, ignoring any corruption. */
    @Nullable Long value(int key) {
        return values.get(key);
    }

    LinkedHashMap<RequestKey, CachedWrite> results() {
        return results;
    }

    TreeMap<Integer, Long> values() {
        return values;
    }

    SimRows copy() {
        var copy = new SimRows();
        copy.values.putAll(values);
        copy.corruptRows.putAll(corruptRows);
        copy.results.putAll(results);
        return copy;
    }

    boolean sameValues(SimRows other) {
        return values.equals(other.values);
    }

    // ---- corruption

    /**
     * Corrupts a row.
     *
     * @param corruptValue the corrupt value, which no client wrote
     */
    void corrupt(int key, long corruptValue, boolean detectable) {
        corruptRows.put(key, new CorruptValue(corruptValue, detectable));
    }

    boolean isCorrupt(int key) {
        return corruptRows.containsKey(key);
    }

    boolean isDetectablyCorrupt(int key) {
        CorruptValue corruption = corruptRows.get(key);
        return corruption != null && corruption.detectable;
    }

    boolean isIntact() {
        return corruptRows.isEmpty();
    }

    /** Returns whether a scrub would detect corruption. */
    boolean hasDetectableCorruption() {
        return corruptRows.values().stream().anyMatch(CorruptValue::detectable);
    }

    boolean sameCorruption(SimRows other) {
        return corruptRows.equals(other.corruptRows);
    }

    RowsChecksum checksum() {
        long checksum = 0;
        for (var row : values.entrySet()) {
            CorruptValue corruption = corruptRows.get(row.getKey());
            checksum += hash(row.getKey(), corruption == null ? row.getValue() : corruption.value);
        }
        return new RowsChecksum(checksum);
    }

    private static long hash(long key, long value) {
        long mixed = (key * 0x9e3779b97f4a7c15L) ^ value;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    @Override
    public String toString() {
        return values + (corruptRows.isEmpty() ? "" : " but " + corruptRows);
    }
}
