package io.lynse.storage.snapshot;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.Lsn;
import io.lynse.storage.apply.AppliedState;
import io.lynse.storage.apply.CommitMark;
import io.lynse.storage.apply.Commitment;
import io.lynse.storage.apply.Replay;
import io.lynse.storage.checkpoint.CatalogFile;
import io.lynse.storage.checkpoint.PinnedCheckpoint;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DamagedCopyException;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.directory.EngineOpenException;
import io.lynse.storage.directory.GivenUp;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogDamagedException;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.WriteAheadLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Another member's checkpoint on its way into a data directory whose engine goes on as it is. It is told the giver's list ({@link #begin}), takes
 * the pieces of what is {@link #missing}, looks at all of it ({@link #verify}), and then can be {@linkplain io.lynse.storage.NodeCopy#install installed}. There is
 * one at a time in a directory. For use by one thread at a time; the figures are for all.
 */
public final class IncomingCopy implements AutoCloseable {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);

    private final Path directory;
    private final DatasetFormat format;
    private final LongSupplier room;
    private final Runnable closed;
    private volatile @Nullable IncomingFiles files;
    private @Nullable CopyContents verified;
    private boolean over;

    /**
     * @param room supplies the number of bytes that may be written
     * @param closed called when this receiver is closed
     */
    public IncomingCopy(DataDirectory directory, DatasetFormat format, LongSupplier room, Runnable closed) {
        this.directory = directory.path();
        this.format = format;
        this.room = room;
        this.closed = closed;
    }

    /** See {@link Replacement}. */
    public static Replacement replacement(DataDirectory directory) {
        return new Replacement(
                directory.path(), List.of(Commitment.MARK, DirectoryLayout.CATALOG, DirectoryLayout.LOG, DirectoryLayout.COLLECTIONS), List.of(PinnedCheckpoint.FILE, GivenUp.FILE));
    }

    /**
     * Starts receiving the files of a manifest. Staged files that belong to it are verified and kept. Blocks. It may be called again with a different manifest.
     *
     * @throws LynseException Unavailable if there is not enough disk space
     */
    public void begin(CheckpointList list) {
        requireOpen();
        verified = null;
        var begun = new IncomingFiles(directory, list);
        IncomingFiles before = files;
        if (before != null) before.close();
        begun.begin(list);
        files = begun;
        long needed = begun.bytesTotal() - begun.bytesDone();
        if (needed > room.getAsLong()) {
            throw new LynseException(new LynseError.Unavailable(
                    "not enough disk space on this node to receive a snapshot: " + needed + " more bytes are needed, but " + room.getAsLong() + " are available",
                    RETRY_AFTER));
        }
    }

    /** Returns the ranges that still have to be fetched. See {@link IncomingFiles#missing}. */
    public List<IncomingFiles.Missing> missing() {
        return begun().missing();
    }

    /** Appends a chunk. See {@link IncomingFiles#append}. */
    public IncomingFiles.Arrival append(int file, long offset, ByteBuffer piece) {
        return begun().append(file, offset, piece);
    }

    /** Returns the number of bytes received. */
    public long bytesDone() {
        IncomingFiles now = files;
        return now == null ? 0 : now.bytesDone();
    }

    /** Returns the size of the snapshot, or 0 before the manifest has arrived. */
    public long bytesTotal() {
        IncomingFiles now = files;
        return now == null ? 0 : now.bytesTotal();
    }

    /**
     * Verifies all files and rows, as startup and a scrub would, and makes them durable. This can take a long time.
     *
     * @param givenUp cancels the verification when it returns true
     * @return the snapshot's contents, or null if the verification was cancelled
     * @throws DamagedCheckpointException if an engine could not open all of the data. The staged files must then be discarded.
     * @throws IllegalStateException if a file is incomplete
     */
    public @Nullable CopyContents verify(BooleanSupplier givenUp) {
        IncomingFiles all = begun();
        all.settle();
        try {
            CopyContents contents = contents(all, givenUp);
            if (contents == null) return null;
            CommitMark.create(all.files().resolve(Commitment.MARK), contents.applied()).close();
            all.settle();
            verified = contents;
            return contents;
        } catch (LogDamagedException | DamagedCopyException | EngineOpenException damage) {
            throw new DamagedCheckpointException("the fetched snapshot is corrupt: " + damage.getMessage(), damage);
        }
    }

    private @Nullable CopyContents contents(IncomingFiles all, BooleanSupplier givenUp) {
        CatalogFile.Content catalog = new CatalogFile(all.files().resolve(CheckpointFile.CATALOG), format).read();
        AppliedState state = catalog.state();
        if (!state.lsn().equals(all.list().lsn())) {
            throw new DamagedCheckpointException("the fetched catalog is at LSN " + state.lsn() + ", but the snapshot manifest is at LSN " + all.list().lsn(), null);
        }
        Path log = all.files().resolve(DirectoryLayout.LOG);
        WriteAheadLog.completeCopy(log);
        CopyContents contents;
        try (var wal = WriteAheadLog.open(log, LogSettings.DEFAULT)) {
            Replay.check(wal, state);
            for (StoredCollection collection : state.catalog().storedCollections()) requireEntries(collection, catalog, wal.firstLsn());
            var writes = new LinkedHashMap<WriteId, Lsn>();
            catalog.applied().memory().remembered().forEach(each -> writes.put(each.writeId(), each.lsn()));
            contents = new CopyContents(wal.firstLsn(), wal.epochs(), state.lsn(), writes);
        }
        for (StoredCollection collection : state.catalog().storedCollections()) {
            if (givenUp.getAsBoolean()) return null;
            check(collection, catalog, all, givenUp);
        }
        return givenUp.getAsBoolean() ? null : contents;
    }

    private static void requireEntries(StoredCollection collection, CatalogFile.Content catalog, Lsn first) {
        CollectionId id = collection.id();
        Lsn folded = catalog.folded().getOrDefault(id, Lsn.NONE);
        Lsn held = collection.covered(folded);
        if (held.next().compareTo(first) < 0) {
            throw new DamagedCheckpointException("the fetched files of collection " + id + " end at LSN " + held + ", but the log starts at LSN " + first, null);
        }
    }

    private void check(StoredCollection collection, CatalogFile.Content catalog, IncomingFiles all, BooleanSupplier givenUp) {
        CollectionId id = collection.id();
        Path folder = all.files().resolve(DirectoryLayout.COLLECTIONS).resolve(id.toString());
        try {
            format.verifyFolder(folder, catalog.state().catalog(), id, catalog.folded().getOrDefault(id, Lsn.NONE), givenUp);
        } catch (IOException | RuntimeException damage) {
            throw new DamagedCheckpointException("the fetched files of collection " + id + " are corrupt: " + damage.getMessage(), damage);
        }
    }

    /**
     * Returns the result of {@link #verify}.
     *
     * @throws IllegalStateException if the snapshot has not been verified
     */
    public CopyContents verified() {
        requireOpen();
        if (verified == null) throw new IllegalStateException("the snapshot has not been verified");
        return verified;
    }

    /** Deletes all staged files and closes this receiver. */
    public void discard() {
        if (over) return;
        IncomingFiles all = files;
        new IncomingFiles(directory, all == null ? CheckpointList.NOTHING : all.list()).discard();
        close();
    }

    /** Closes this receiver. The staged files are kept, so that a later attempt can resume. */
    @Override
    public void close() {
        if (over) return;
        over = true;
        IncomingFiles all = files;
        if (all != null) all.close();
        closed.run();
    }

    private IncomingFiles begun() {
        requireOpen();
        IncomingFiles now = files;
        if (now == null) throw new IllegalStateException("no snapshot transfer has been started");
        return now;
    }

    private void requireOpen() {
        if (over) throw new IllegalStateException("the snapshot receiver is closed");
    }
}
