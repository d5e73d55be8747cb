package io.lynse.storage.apply;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.CorruptReplicaException;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.log.WriteAheadLog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.List;

/**
 * Replays the log to bring the catalog and the collections from their on-disk state to the last
 * committed entry.
 */
public final class LogReplay {

    private static final Logger log = LoggerFactory.getLogger(LogReplay.class);

    private LogReplay() {}

    /**
     * Verifies that the log covers the catalog's LSN.
     *
     * @throws CorruptReplicaException if it does not; the caller must then leave all files
     *     unchanged
     */
    public static void verifyLogCoversCatalog(WriteAheadLog wal, AppliedState catalog) {
        if (wal.lastLsn().compareTo(catalog.lsn()) < 0) {
            throw new CorruptReplicaException(
                    "the log ends at LSN "
                            + wal.lastLsn()
                            + " and the catalog is at "
                            + catalog.lsn()
                            + ": log files are missing");
        }
        if (wal.firstLsn().value() > catalog.lsn().value() + 1) {
            throw new CorruptReplicaException(
                    "the log begins at LSN "
                            + wal.firstLsn()
                            + " and the catalog is at "
                            + catalog.lsn()
                            + ": the catalog is missing or too old");
        }
    }

    /**
     * Replays all committed entries that the catalog or a collection lacks.
     *
     * @param committed the last entry known to be committed; later entries are not applied
     * @throws StorageOpenException if the log contains an entry that this version does not support
     */
    public static void run(
            WriteAheadLog wal,
            DatasetFormat format,
            Applier applier,
            DatasetFiles files,
            Lsn committed) {
        failCollectionsWithLogGap(wal, applier.state(), files);
        // A failed collection may need entries from before the start of the log. Starting at the
        // first available entry still covers all other collections.
        catchUp(
                wal,
                format,
                applier,
                Collections.max(
                        List.of(appliedByAll(applier.state(), files).next(), wal.firstLsn())),
                committed);
    }

    /** Applies a range of entries to every collection that lacks them. */
    public static void catchUp(
            WriteAheadLog wal, DatasetFormat format, Applier applier, Lsn from, Lsn committed) {
        long entries = 0;
        try (var reader = new EntryReader(wal, format)) {
            for (Lsn lsn = from; lsn.compareTo(committed) <= 0; lsn = lsn.next()) {
                try (EntryReader.LoadedEntry read = reader.read(lsn)) {
                    apply(lsn, read.decoded(), applier);
                }
                entries++;
            }
        }
        if (entries > 0) {
            log.atInfo()
                    .addKeyValue("from", from)
                    .addKeyValue("entries", entries)
                    .log("log replayed");
        }
    }

    private static void apply(Lsn lsn, DecodedEntry decoded, Applier applier) {
        try {
            applier.apply(lsn, decoded);
        } catch (CollectionUnavailableException unavailable) {
            // The failure was logged where it occurred. The entry stays in the log.
        }
    }

    /**
     * Marks collections as unavailable if the log no longer has the entries they need, so that the
     * others can still open.
     */
    private static void failCollectionsWithLogGap(
            WriteAheadLog wal, AppliedState state, DatasetFiles files) {
        for (StoredCollection collection : state.catalog().storedCollections()) {
            Lsn from = collection.covered(files.appliedLsn(collection.id()));
            if (wal.firstLsn().value() > from.value() + 1
                    && files.unavailableReason(collection.id()) == null) {
                files.markUnavailable(
                        collection.id(),
                        from,
                        new CollectionUnavailableException(
                                "its files end at LSN "
                                        + from
                                        + " but the log begins at "
                                        + wal.firstLsn(),
                                new IllegalStateException(
                                        "gap between the collection's files and the log")));
            }
        }
        failSecondDatasetAheadOfLog(wal, state, files);
    }

    /**
     * The second dataset skips entries up to its commit, so new writes must not reuse those LSNs.
     */
    private static void failSecondDatasetAheadOfLog(
            WriteAheadLog wal, AppliedState state, DatasetFiles files) {
        CollectionId id = StoredCollection.RESERVED_ID;
        if (state.catalog().storedCollections().stream().noneMatch(each -> each.id().equals(id)))
            return;
        Lsn committed = files.committedLsn(id);
        if (committed.compareTo(wal.lastLsn()) > 0 && committed.compareTo(state.lsn()) > 0) {
            files.markUnavailable(
                    id,
                    committed,
                    new CollectionUnavailableException(
                            "the last commit has LSN "
                                    + committed
                                    + " but the log ends at "
                                    + wal.lastLsn(),
                            new IllegalStateException(
                                    "the collection's files are newer than the log")));
        }
    }

    /**
     * Returns the last entry that the catalog and all newly opened collections contain. Replay
     * starts after it.
     */
    private static Lsn appliedByAll(AppliedState state, DatasetFiles files) {
        return state.catalog().coveredByAll(state.lsn(), files::appliedLsn);
    }
}
