package io.lynse.storage.apply;

import io.lynse.model.Lsn;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DamagedCopyException;
import io.lynse.storage.directory.EngineOpenException;
import io.lynse.storage.entry.Decoded;
import io.lynse.storage.log.WriteAheadLog;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings catalog and collections from the state of the files to the last committed entry of the log. */
public final class Replay {

    private static final Logger log = LoggerFactory.getLogger(Replay.class);

    private Replay() {}

    /** @throws DamagedCopyException if the log lacks what the catalog stands on: then nothing may be done to the files */
    public static void check(WriteAheadLog wal, AppliedState catalog) {
        if (wal.lastLsn().compareTo(catalog.lsn()) < 0) {
            throw new DamagedCopyException("the log ends at LSN " + wal.lastLsn() + " and the catalog is at " + catalog.lsn() + ": log files are missing");
        }
        if (wal.firstLsn().value() > catalog.lsn().value() + 1) {
            throw new DamagedCopyException(
                    "the log begins at LSN " + wal.firstLsn() + " and the catalog is at " + catalog.lsn() + ": the catalog is missing or too old");
        }
    }

    /**
     * @param committed the last entry that is known to be; what stands behind it is not applied
     * @throws EngineOpenException if the log has what this program does not know
     */
    public static void run(WriteAheadLog wal, DatasetFormat format, Applier applier, DatasetFiles files, Lsn committed) {
        giveUpWhatTheLogLacks(wal, applier.state(), files);
        // A collection that is given up may have needed entries from before the log's first: they would not help it, nor hinder the others.
        catchUp(wal, format, applier, Collections.max(List.of(appliedByAll(applier.state(), files).next(), wal.firstLsn())), committed);
    }

    /** Applies the entries from one to another to every collection that lacks them. */
    public static void catchUp(WriteAheadLog wal, DatasetFormat format, Applier applier, Lsn from, Lsn committed) {
        long entries = 0;
        try (var logged = new LoggedEntries(wal, format)) {
            for (Lsn lsn = from; lsn.compareTo(committed) <= 0; lsn = lsn.next()) {
                try (LoggedEntries.Read read = logged.at(lsn)) {
                    apply(lsn, read.decoded(), applier);
                }
                entries++;
            }
        }
        if (entries > 0) log.atInfo().addKeyValue("from", from).addKeyValue("entries", entries).log("log replayed");
    }

    private static void apply(Lsn lsn, Decoded decoded, Applier applier) {
        try {
            applier.apply(lsn, decoded);
        } catch (CollectionUnavailableException unavailable) {
            // Named where it happened; the entry waits in the log.
        }
    }

    /** One bad collection keeps no other from opening. */
    private static void giveUpWhatTheLogLacks(WriteAheadLog wal, AppliedState state, DatasetFiles files) {
        for (StoredCollection collection : state.catalog().storedCollections()) {
            Lsn from = collection.covered(files.appliedLsn(collection.id()));
            if (wal.firstLsn().value() > from.value() + 1 && files.unavailableReason(collection.id()) == null) {
                files.markUnavailable(collection.id(), from, new CollectionUnavailableException(
                        "its files end at LSN " + from + " and the log begins at " + wal.firstLsn(), new IllegalStateException("a gap")));
            }
        }
    }

    /** The last entry that these collections, as they were just opened, and the catalog hold: a replay begins behind it. */
    private static Lsn appliedByAll(AppliedState state, DatasetFiles files) {
        return state.catalog().coveredByAll(state.lsn(), files::appliedLsn);
    }
}
