package io.lynse.testkit.disk;

import java.io.IOException;
import java.util.Random;
import java.util.function.Predicate;

/**
 * A disk that injects faults: power loss at a chosen change, a full disk, and an fsync that
 * silently does nothing.
 *
 * <p>This class decides when a fault occurs. A subclass stores the data and computes what survives
 * a power loss: {@link PowerFailureDisk} for a real directory tree, {@link FaultyDisk} for one
 * directory in memory. Thread-safe.
 */
public abstract sealed class FaultInjectingDisk permits FaultyDisk, PowerFailureDisk {

    private final int sectorBytes;
    private Predicate<Change> effectiveFsyncs;
    private Predicate<Change> countedChanges = _ -> true;
    private long changesBeforePowerLoss = Long.MAX_VALUE;
    private int changeCount;
    private boolean poweredOff;
    private boolean full;

    /**
     * @param sectorBytes the unit in which a power loss keeps or discards unsynced data
     * @param effectiveFsyncs selects the fsync calls that make data durable; the others succeed
     *     without effect
     */
    FaultInjectingDisk(int sectorBytes, Predicate<Change> effectiveFsyncs) {
        this.sectorBytes = sectorBytes;
        this.effectiveFsyncs = effectiveFsyncs;
    }

    /** Allows this many more changes, then fails every change. */
    public final synchronized void cutPowerAfter(long changes) {
        countedChanges = _ -> true;
        changesBeforePowerLoss = changes;
        poweredOff = false;
    }

    /** Fails the {@code nth} matching change, counted from 1, and every change after it. */
    public final synchronized void cutPowerAt(Predicate<Change> matching, int nth) {
        countedChanges = matching;
        changesBeforePowerLoss = nth - 1;
    }

    public final synchronized boolean isPoweredOff() {
        return poweredOff;
    }

    /** While the disk is full, a write that extends a file fails with ENOSPC. */
    public final synchronized void setFull(boolean full) {
        this.full = full;
    }

    /** Returns the number of changes that were attempted while the power was on. */
    public final synchronized int changeCount() {
        return changeCount;
    }

    /** Counts a change that is about to be made, or throws if the power is off. */
    final synchronized void admit(Change change) throws IOException {
        if (poweredOff || (countedChanges.test(change) && changesBeforePowerLoss-- <= 0)) {
            poweredOff = true;
            throw new IOException("the power is off");
        }
        changeCount++;
    }

    /** Throws if the disk is full and the write would extend a file of the given size. */
    final synchronized void checkSpace(Change.Write write, long fileBytes) throws IOException {
        if (full && write.position() + write.from().remaining() > fileBytes) {
            throw new IOException("No space left on device");
        }
    }

    final synchronized Predicate<Change> effectiveFsyncs() {
        return effectiveFsyncs;
    }

    final synchronized void setEffectiveFsyncs(Predicate<Change> effectiveFsyncs) {
        this.effectiveFsyncs = effectiveFsyncs;
    }

    final synchronized void restorePower() {
        cutPowerAfter(Long.MAX_VALUE);
    }

    /**
     * Reverts each sector of {@code bytes} to its durable content with the given probability.
     * Sectors beyond that content become zeros.
     */
    final void revertSectors(byte[] bytes, byte[] durable, double probability, Random random) {
        for (int from = 0; from < bytes.length; from += sectorBytes) {
            if (random.nextDouble() >= probability) continue;
            for (int i = from; i < Math.min(bytes.length, from + sectorBytes); i++) {
                bytes[i] = i < durable.length ? durable[i] : 0;
            }
        }
    }
}
