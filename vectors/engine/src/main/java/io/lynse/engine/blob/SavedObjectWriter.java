package io.lynse.engine.blob;

import io.lynse.engine.collection.Collection;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.cluster.Lsn;

/** Applies changes to the collection of the saved objects, on the apply thread. */
public final class SavedObjectWriter {

    private static final BlobRange VERSION = new BlobRange(0, SavedObjectChange.VERSION_BYTES);

    private SavedObjectWriter() {}

    /**
     * Applies a change if its condition is met, and returns whether it is.
     *
     * @throws LynseException OutcomeUnknown if a replay can no longer evaluate the condition
     */
    public static boolean apply(Collection objects, Lsn lsn, SavedObjectChange change) {
        Long expected = change.expectedVersion();
        if (objects.hasApplied(lsn)) {
            if (expected == null
                    || version(objects, change.key())
                            == SavedObjectChange.versionOf(change.value())) return true;
            // The result is cached for a retry. If it were false, the writer would repeat a change
            // that a later entry may only have overwritten.
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the node restarted while it changed "
                                    + change.key()
                                    + "; read it to check"));
        }
        if (expected != null && expected != version(objects, change.key())) return false;
        if (change.value().hasRemaining()) {
            BlobWriter.write(objects, lsn, change.key(), change.value());
        } else {
            boolean _ = BlobWriter.delete(objects, lsn, change.key());
        }
        return true;
    }

    private static long version(Collection objects, String key) {
        return objects.inspect(view -> {
            try (RequestMemory memory = RequestMemory.unbounded()) {
                return BlobReader.read(view, key, VERSION, memory)
                        .map(SavedObjectChange::versionOf)
                        .orElse(SavedObjectChange.ABSENT);
            }
        });
    }
}
