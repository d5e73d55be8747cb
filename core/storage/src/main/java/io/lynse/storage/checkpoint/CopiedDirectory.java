package io.lynse.storage.checkpoint;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.apply.CommitTracker;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.WriteAheadLog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;

/**
 * Recovers a data directory that was copied while its node was running. A plain copy reads the
 * files one by one, so it is not consistent. The catalog may be ahead of the log or behind a
 * collection, a commit may refer to missing files, and the log may have gaps. The copy does contain
 * the {@link PinnedCheckpoint} and every entry that was durable when copying started.
 *
 * <p>Recovery therefore rolls the catalog and each collection back to the pinned checkpoint, and
 * ends the log at its first gap. The result is the state at one LSN, which includes every write
 * acknowledged before copying started. In a directory that is not a copy, a gap still counts as
 * corruption.
 *
 * <p>Recovery can be repeated after a crash, because the pinned files are kept throughout and the
 * directory stops counting as a copy only in the last step.
 */
public final class CopiedDirectory {

    private static final Logger log = LoggerFactory.getLogger(CopiedDirectory.class);

    private CopiedDirectory() {}

    /**
     * Recovers the directory if necessary. No recovery is needed if it is not a copy, or if it has
     * no pinned checkpoint because it was copied from a stopped node.
     */
    public static void restore(
            DataDirectory directory,
            DatasetFormat format,
            LogSettings settings,
            Path wal,
            Path collections,
            CatalogFile catalog,
            CatalogFile pinned) {
        CatalogFile.Content pinnedCatalog =
                directory.isCopy() ? pinned.readIfExists().orElse(null) : null;
        if (pinnedCatalog != null) {
            Lsn last =
                    WriteAheadLog.repairCopy(
                            wal, settings, pinnedCatalog.logFrom(), pinnedCatalog.state().lsn());
            Lsn committed = CommitTracker.clampToLogEnd(directory, last);
            for (StoredCollection collection :
                    pinnedCatalog.state().catalog().storedCollections()) {
                restoreFiles(format, collection.id(), collections, pinnedCatalog, committed);
            }
            catalog.write(
                    pinnedCatalog.applied(),
                    id -> pinnedCatalog.flushedLsns().getOrDefault(id, Lsn.NONE));
            log.atWarn()
                    .addKeyValue("directory", directory.path())
                    .addKeyValue("node", directory.nodeId())
                    .addKeyValue("checkpoint_lsn", pinnedCatalog.state().lsn())
                    .addKeyValue("lsn", last)
                    .log("recovered a data directory that was copied from a running node");
        }
        directory.markAsOriginal();
    }

    private static void restoreFiles(
            DatasetFormat format,
            CollectionId id,
            Path collections,
            CatalogFile.Content pinnedCatalog,
            Lsn committed) {
        Path path = collections.resolve(id.toString());
        long generation = pinnedCatalog.commits().getOrDefault(id, 0L);
        if (generation > 0) {
            format.restoreCommit(path, generation, committed);
        }
        // Without a commit or a flushed LSN, the log has all of the collection's data. With only a
        // flushed LSN, the collection was unavailable and stays so.
        else if (pinnedCatalog.flushedLsns().getOrDefault(id, Lsn.NONE).equals(Lsn.NONE)) {
            format.deleteDirectory(path);
        }
    }
}
