package io.lynse.tests.simulation;

import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.MemberLog;
import io.lynse.shard.replication.RequestKey;
import io.lynse.storage.log.EpochEnd;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * The disk of one node. A crash can lose entries that were not fsynced, a wipe loses everything,
 * and a disk can be copied.
 */
public final class SimDisk {

    public final NodeId node;
    public PersistentState state = PersistentState.NEW;

    private long replacedDurableLsn; // the durable LSN of the disk that this older copy replaced
    private boolean rolledBack;
    private boolean reconciled;

    // Includes trimmed entries; only the oracle may read those before first.
    private final List<SimEntry> entries = new ArrayList<>();
    private long first = 1;
    private long durable;
    // An fsync that was requested before a truncation has no effect after it.
    private long truncations;

    private SimRows checkpoint = new SimRows();
    private long checkpointLsn;

    private @Nullable RebuildMark rebuildMark;
    private boolean everCorrupted; // whether the disk was ever corrupted, in any way

    /** Records that the data is known to be corrupt and is marked for rebuild. */
    record RebuildMark(DataIntegrity state, String reason) {}

    SimDisk(NodeId node) {
        this.node = node;
    }

    public long last() {
        return entries.size();
    }

    public long durable() {
        return durable;
    }

    long first() {
        return first;
    }

    long truncations() {
        return truncations;
    }

    public long checkpointLsn() {
        return checkpointLsn;
    }

    public SimEntry entry(long lsn) {
        return entries.get((int) lsn - 1);
    }

    boolean has(long lsn) {
        return lsn >= 1 && lsn <= entries.size();
    }

    void append(SimEntry entry) {
        entries.add(entry);
    }

    void markDurable(long upTo) {
        durable = Math.max(durable, Math.min(upTo, last()));
    }

    void truncateFrom(long lsn) {
        while (last() >= lsn) entries.removeLast();
        durable = Math.min(durable, last());
        truncations++;
        reconciled = true;
    }

    void checkpoint(SimRows rows, long lsn) {
        checkpoint = rows.copy();
        checkpointLsn = lsn;
    }

    /** Trims the part of the log that the checkpoint covers. */
    void trim() {
        first = Math.max(first, checkpointLsn + 1);
    }

    /**
     * Simulates a crash.
     *
     * @param survivingLsn the last LSN that reached the disk, with or without an fsync
     */
    void crash(long survivingLsn) {
        while (last() > survivingLsn) entries.removeLast();
        durable = last();
        truncations++;
    }

    /**
     * Marks this disk as an older copy of another. It is exempt from having that disk's entries
     * until a primary has reconciled it and it has caught up.
     */
    void markOlderCopyOf(SimDisk newer) {
        rolledBack = true;
        reconciled = false;
        replacedDurableLsn = Math.max(replacedDurableLsn, newer.durable);
    }

    boolean isRolledBack() {
        return rolledBack;
    }

    boolean lacksPreviouslyDurableEntries() {
        return rolledBack && durable < replacedDurableLsn;
    }

    /**
     * Clears the rolled-back mark if the log has been reconciled and has caught up.
     *
     * @param hasCommitted whether the disk has every committed entry
     */
    void markCurrentIfCaughtUp(boolean hasCommitted) {
        if (reconciled && hasCommitted) rolledBack = false;
    }

    /** Clears the rolled-back mark, because this old copy has every committed entry. */
    void markCurrent() {
        rolledBack = false;
    }

    SimDisk copy() {
        return copyAs(node);
    }

    /** Returns a copy with the same content and a different identity. */
    SimDisk copyAs(NodeId other) {
        var copy = new SimDisk(other);
        copy.state = state;
        copy.entries.addAll(entries);
        copy.first = first;
        copy.durable = durable;
        copy.checkpoint = checkpoint.copy();
        copy.checkpointLsn = checkpointLsn;
        copy.rebuildMark = rebuildMark;
        copy.everCorrupted = everCorrupted;
        copy.rolledBack = rolledBack;
        copy.replacedDurableLsn = replacedDurableLsn;
        return copy;
    }

    /** Replaces the data with the other disk's checkpoint. The identity is kept. */
    void installCheckpointFrom(SimDisk from) {
        entries.clear();
        entries.addAll(from.entries.subList(0, (int) from.checkpointLsn));
        first = from.checkpointLsn + 1;
        durable = last();
        checkpoint = from.checkpoint.copy();
        checkpointLsn = from.checkpointLsn;
        everCorrupted = !checkpoint.isIntact();
        truncations++;
    }

    // ---- corruption

    @Nullable RebuildMark rebuildMark() {
        return rebuildMark;
    }

    void markForRebuild(DataIntegrity state, String reason) {
        rebuildMark = new RebuildMark(state, reason);
    }

    /** Destroys the log, and with it all other data. */
    void destroyLog() {
        entries.clear();
        first = 1;
        durable = 0;
        checkpoint = new SimRows();
        checkpointLsn = 0;
        rebuildMark = new RebuildMark(DataIntegrity.LOST, "the log is corrupt");
        everCorrupted = true;
        truncations++;
    }

    /** Corrupts a row in the checkpoint, if the checkpoint has the same value for it. */
    void corruptCheckpointRow(
            int key, @Nullable Long value, long corruptValue, boolean detectable) {
        if (Objects.equals(checkpoint.value(key), value)) {
            checkpoint.corrupt(key, corruptValue, detectable);
        }
    }

    void markCorrupted() {
        everCorrupted = true;
    }

    boolean wasCorrupted() {
        return everCorrupted;
    }

    boolean isIntact() {
        return rebuildMark == null && checkpoint.isIntact();
    }

    boolean hasDetectableCorruption() {
        return checkpoint.hasDetectableCorruption();
    }

    void clearCachedResults() {
        checkpoint.results().clear();
    }

    SimRows rowsAtCheckpoint() {
        return checkpoint.copy();
    }

    public MemberLog.Recovered recoveredLog() {
        var ends = new ArrayList<EpochEnd>();
        for (int i = 0; i < entries.size(); i++) {
            Epoch epoch = entries.get(i).epoch();
            if (!ends.isEmpty() && ends.getLast().epoch().equals(epoch)) ends.removeLast();
            ends.add(new EpochEnd(epoch, new Lsn(i + 1)));
        }
        var unapplied = new LinkedHashMap<Lsn, RequestKey>();
        for (long lsn = checkpointLsn + 1; lsn <= last(); lsn++) {
            if (!entry(lsn).isChecksum()) unapplied.put(new Lsn(lsn), entry(lsn).writeId());
        }
        return new MemberLog.Recovered(
                new Lsn(first),
                new EpochHistory(ends),
                new Lsn(checkpointLsn),
                unapplied,
                checkpoint.results());
    }
}
