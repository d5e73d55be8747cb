package io.lynse.engine;

import io.lynse.engine.blob.BlobReader;
import io.lynse.engine.blob.CopiedBlobs;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.read.RowExporter;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.storage.dataset.RowChecksum;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Reads a generation of a collection for a resharding, whatever its access is. Every method blocks,
 * and throws LynseException: NotFound, Unavailable, or an error of its deadline or its memory.
 */
public final class GenerationReader {
    private static final int PAGE_KEYS_MAX = 1 << 15;
    private static final long PAGE_KEY_BYTES_MAX = 1 << 20;
    private static final Duration APPLY_POLL_INTERVAL = Duration.ofNanos(100_000);

    private final VectorDataset dataset;
    private final ViewRunner views;
    private final Supplier<Lsn> appliedLsn;

    GenerationReader(VectorDataset dataset, Supplier<Lsn> appliedLsn) {
        this.dataset = dataset;
        this.views = dataset.views;
        this.appliedLsn = appliedLsn;
    }

    /** Like {@link Engine#stats}, without the field names. */
    public CollectionStats stats(CollectionId id) {
        return dataset.reads.stats(views.storedRecord(id), false);
    }

    /**
     * Returns the keys that have changed since a cursor. Unless there are more, they include every
     * change that was visible before this call.
     */
    public ChangedKeys changes(CollectionId id, ChangeCursor cursor, Deadline deadline) {
        // This fails for an unavailable collection, whose entries are neither applied nor listed.
        CollectionRecord record = views.storedRecord(id);
        awaitApplied(views.withView(record.info(), (_, view) -> view.lsn()), deadline);
        CollectionRecord companion = record.blobCompanion();
        if (companion != null)
            awaitApplied(views.withView(companion.info(), (_, view) -> view.lsn()), deadline);
        return dataset.changes.read(id, cursor);
    }

    /** An entry becomes visible shortly before its keys are recorded and it counts as applied. */
    private void awaitApplied(Lsn visible, Deadline deadline) {
        while (appliedLsn.get().compareTo(visible) < 0) {
            if (deadline.passed()) {
                throw new LynseException(
                        new LynseError.DeadlineExceeded(
                                "entry " + visible + " is still being applied"));
            }
            LockSupport.parkNanos(APPLY_POLL_INTERVAL.toNanos());
        }
    }

    /**
     * Lists the first keys after a key, and fewer than {@code limit} if they are long.
     *
     * @param after null to start at the first key
     * @param limit at least 1
     */
    public KeyHashes hashes(
            CollectionId id,
            KeyKind kind,
            @Nullable RowId after,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        if (limit < 1)
            throw new LynseException(
                    LynseError.invalid("limit", "limit must be at least 1: " + limit));
        int keys = Math.min(limit, PAGE_KEYS_MAX);
        CollectionRecord record = views.storedRecord(id);
        if (kind == KeyKind.ROWS) {
            return read(
                    record,
                    memory,
                    deadline,
                    view -> new RowExporter(view, memory).hashes(after, keys, PAGE_KEY_BYTES_MAX));
        }
        CollectionRecord companion = record.blobCompanion();
        if (companion == null) return new KeyHashes(List.of(), false);
        // An integer id precedes all strings.
        String afterKey = after instanceof RowId.TextId(String text) ? text : null;
        return read(
                companion,
                memory,
                deadline,
                view -> BlobReader.hashes(view, afterKey, keys, PAGE_KEY_BYTES_MAX, memory));
    }

    /**
     * Exports the state of as many of the first keys as fit into {@code bytesMax}, and of at least
     * one. Corruption makes the collection unavailable.
     *
     * @param memory holds the result
     */
    public KeyContents export(
            CollectionId id,
            KeyKind kind,
            List<RowId> keys,
            long bytesMax,
            RequestMemory memory,
            Deadline deadline) {
        CollectionRecord record = views.storedRecord(id);
        if (kind == KeyKind.ROWS) {
            ElementType elements = record.info().elementType();
            return read(
                    record,
                    memory,
                    deadline,
                    view -> new RowExporter(view, memory).export(keys, elements, bytesMax));
        }
        CollectionRecord companion = record.blobCompanion();
        if (companion == null) return CopiedBlobs.exportAbsent(keys, bytesMax, memory);
        return read(
                companion,
                memory,
                deadline,
                view -> CopiedBlobs.export(view, keys, bytesMax, memory));
    }

    /** Returns the number of keys and the sum of their {@link #hashes}. */
    public ContentChecksum checksum(CollectionId id, RequestMemory memory, Deadline deadline) {
        CollectionRecord record = views.storedRecord(id);
        RowChecksum rows = read(record, memory, deadline, dataset.checksums::compute);
        CollectionRecord companion = record.blobCompanion();
        RowChecksum blobs =
                companion == null
                        ? new RowChecksum(0, 0)
                        : read(companion, memory, deadline, dataset.blobChecksums::compute);
        return new ContentChecksum(rows.rows(), blobs.rows(), rows.checksum() + blobs.checksum());
    }

    private <T> T read(
            CollectionRecord record,
            RequestMemory memory,
            Deadline deadline,
            Collection.Inspection<T> reader) {
        return views.withView(
                record.info(),
                (_, view) -> views.runOnPool(view, memory, deadline, () -> reader.read(view)));
    }
}
