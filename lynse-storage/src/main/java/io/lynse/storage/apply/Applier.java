package io.lynse.storage.apply;

import io.lynse.model.Lsn;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dedup.Remembered;
import io.lynse.storage.dedup.WriteMemory;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.Applied.DatabaseChanged;
import io.lynse.storage.entry.Applied.Result;
import io.lynse.storage.entry.Decoded;

/**
 * Applies committed entries, in LSN order, on one thread. Deterministic: the result depends on the entries before alone, so
 * every member reaches the same state and the same answers. Idempotent: what an entry changed already, in the catalog or in
 * its collection, is not changed again, so a replay may begin anywhere before the first entry that is missing. An entry that
 * repeats another, by its write id, changes nothing and has the other's result.
 */
public final class Applier {

    /** All that is applied besides rows, between two entries. */
    public record Image(AppliedState state, WriteMemory.Image memory) {}

    private final Dataset dataset;
    private final WriteMemory memory;
    private volatile Lsn appliedLsn;
    private volatile long largestStamp;

    /** @param image what is applied so far; rows of some collections may lag behind it */
    public Applier(Dataset dataset, Image image) {
        this.dataset = dataset;
        this.memory = new WriteMemory(image.memory());
        this.appliedLsn = image.state().lsn();
        this.largestStamp = image.state().largestStamp();
    }

    public AppliedState state() {
        return new AppliedState(appliedLsn, dataset.catalog(), largestStamp);
    }

    /** Returns the last applied entry. */
    public Lsn appliedLsn() {
        return appliedLsn;
    }

    public WriteMemory memory() {
        return memory;
    }

    /** On the applying thread, or while nothing is applied. */
    public Image image() {
        return new Image(state(), memory.image());
    }

    /**
     * @return what it did; of an entry that was applied before, only that it was there
     * @throws CollectionUnavailableException if the collection's files failed: the entry stays in the log, and is applied
     *         when the collection is opened the next time
     */
    Applied apply(Lsn lsn, Decoded decoded) {
        return lsn.compareTo(appliedLsn) <= 0 ? applyAgain(lsn, decoded) : applyFirst(lsn, decoded);
    }

    private Applied applyFirst(Lsn lsn, Decoded decoded) {
        Remembered earlier = memory.find(decoded.writeId(), lsn);
        if (earlier != null) return repeat(lsn, decoded, earlier);
        Result result;
        try {
            result = dataset.apply(lsn, decoded.entry());
        } catch (CollectionUnavailableException unavailable) {
            memory.remember(Remembered.unresolved(lsn, decoded));
            done(lsn, 0);
            throw unavailable;
        }
        memory.remember(Remembered.of(lsn, decoded, result)); // before anybody sees the entry applied
        done(lsn, decoded.entry().orderStamp());
        return new Applied(lsn, result);
    }

    private Applied repeat(Lsn lsn, Decoded decoded, Remembered earlier) {
        memory.repeated(lsn);
        done(lsn, 0);
        if (earlier.isUnresolved()) {
            throw new CollectionUnavailableException("entry " + earlier.lsn() + ", which this one repeats, could not be applied",
                    new IllegalStateException("unresolved"));
        }
        return earlier.answer(decoded, dataset.catalog()::describe);
    }

    /** The catalog has it; the collection may not. */
    private Applied applyAgain(Lsn lsn, Decoded decoded) {
        if (memory.isRepeat(lsn)) return new Applied(lsn, new DatabaseChanged());
        Result result = dataset.reapply(lsn, decoded.entry());
        memory.resolve(Remembered.of(lsn, decoded, result));
        return new Applied(lsn, result);
    }

    private void done(Lsn lsn, long clock) {
        largestStamp = Math.max(largestStamp, clock); // before the LSN, which readers load first
        if (lsn.compareTo(appliedLsn) > 0) appliedLsn = lsn;
    }
}
