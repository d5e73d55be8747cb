package io.lynse.tests.simulation;

import io.lynse.model.cluster.Epoch;
import io.lynse.tests.oracle.Violation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * One history of a group: its committed entries, in order. A group has a single history until an
 * operator force-promotes a member that lacks part of it.
 */
final class HistoryBranch {

    private static final long DELETED = Long.MIN_VALUE;

    private final Epoch since;
    private final long inherited;
    private final List<SimEntry> committed = new ArrayList<>();
    private final SimRows rows = new SimRows();
    // Key -> LSN -> value, or DELETED.
    private final Map<Integer, TreeMap<Long, Long>> versions = new HashMap<>();
    // Each value belongs to exactly one request.
    private final Set<Long> writtenValues = new HashSet<>();

    /**
     * Creates a branch.
     *
     * @param since the epoch of the forced promotion that started it
     */
    HistoryBranch(Epoch since, List<SimEntry> inherited) {
        this.since = since;
        this.inherited = inherited.size();
        inherited.forEach(this::commit);
    }

    Epoch since() {
        return since;
    }

    /**
     * Returns the number of entries that this branch shares with the previous one. They were on
     * disk when it started, and must never be lost.
     */
    long inherited() {
        return inherited;
    }

    long size() {
        return committed.size();
    }

    SimRows rows() {
        return rows;
    }

    SimEntry entry(long lsn) {
        return committed.get((int) lsn - 1);
    }

    boolean has(long lsn, SimEntry entry) {
        return lsn <= size() && entry(lsn).isSameAs(entry);
    }

    /** Returns the longest prefix of this branch that is durable on the disk. */
    List<SimEntry> commonPrefix(SimDisk disk) {
        int shared = 0;
        while (shared < Math.min(size(), disk.durable())
                && disk.entry(shared + 1).isSameAs(entry(shared + 1))) {
            shared++;
        }
        return committed.subList(0, shared);
    }

    void commit(SimEntry entry) {
        committed.add(entry);
        long lsn = size();
        if (entry.isChecksum()) return;
        SimEntry.Done outcome = rows.apply(lsn, entry);
        boolean wrote =
                outcome.done()
                        && entry.change().kind() != SimEntry.Kind.DELETE
                        && Objects.requireNonNull(rows.results().get(entry.writeId())).lsn().value()
                                == lsn;
        if (wrote && !writtenValues.add(entry.change().value())) {
            throw new Violation(
                    "a write is applied at most once",
                    entry + " at " + lsn + " is applied for the second time");
        }
        Long value = rows.value(entry.change().key());
        versions.computeIfAbsent(entry.change().key(), _ -> new TreeMap<>())
                .put(lsn, value == null ? DELETED : value);
    }

    /** Returns the value of a row as of an LSN, or null if the row did not exist. */
    @Nullable Long value(int key, long lsn) {
        TreeMap<Long, Long> history = versions.get(key);
        Map.Entry<Long, Long> version = history == null ? null : history.floorEntry(lsn);
        return version == null || version.getValue() == DELETED ? null : version.getValue();
    }
}
