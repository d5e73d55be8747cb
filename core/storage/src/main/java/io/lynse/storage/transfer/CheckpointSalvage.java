package io.lynse.storage.transfer;

import io.lynse.files.FileTrees;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.apply.AppliedState;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.checkpoint.CatalogFile;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.AtomicFile;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.log.LogEntry;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.wire.v1.CatalogCollection;
import io.lynse.wire.v1.CatalogState;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Makes a staged checkpoint consistent without the files that its source has lost. */
public final class CheckpointSalvage {
    private final Path files;
    private final DatasetFormat format;

    CheckpointSalvage(Path files, DatasetFormat format) {
        this.files = files;
        this.format = format;
    }

    /** Returns the directory of the staged files. */
    public Path files() {
        return files;
    }

    /**
     * Rewrites the catalog and the log. The log then starts as late as possible, so that an empty
     * replica receives a checkpoint, instead of replaying the entries of the lost data.
     *
     * @param emptied the collections whose files were not staged. They keep their settings.
     * @param truncated the collections that keep their files, but must not replay the log
     * @param lostLogEpoch null if the log was staged; otherwise an epoch not below that of its last
     *     entry
     * @return a description of each loss
     */
    public List<String> run(
            Set<CollectionId> emptied, Set<CollectionId> truncated, @Nullable Epoch lostLogEpoch)
            throws IOException {
        Path file = files.resolve(CheckpointFile.CATALOG);
        CatalogFile.Content content = new CatalogFile(file, format).read();
        AppliedState state = content.state();
        var flushed = new HashMap<>(content.flushedLsns());
        var losses = new ArrayList<String>();
        CatalogState.Builder catalog = CatalogState.newBuilder().setLsn(state.lsn().value());
        state.catalog().writeTo(catalog);
        for (CatalogCollection.Builder each : catalog.getCollectionsBuilderList()) {
            var id = new CollectionId(each.getCollectionId());
            Lsn covered =
                    new StoredCollection(id, new Lsn(each.getCreatedLsn()))
                            .covered(flushed.getOrDefault(id, Lsn.NONE));
            if (emptied.contains(id)) {
                losses.add("all data of " + name(state.catalog(), id));
                flushed.remove(id);
                if (id.equals(StoredCollection.RESERVED_ID)) catalog.clearStreamGenerationMin();
            } else if ((lostLogEpoch != null || truncated.contains(id))
                    && covered.compareTo(state.lsn()) < 0) {
                losses.add("the writes to " + name(state.catalog(), id) + " after LSN " + covered);
            } else {
                continue;
            }
            // A collection needs no entry up to its creation.
            each.setCreatedLsn(state.lsn().value()).clearDimensionLsn();
        }
        var changed =
                new AppliedState(
                        state.lsn(), format.decodeCatalog(catalog.build()), state.largestStamp());
        AtomicFile.write(
                file,
                CatalogFile.encode(
                        new Applier.Image(changed, content.applied().deduplicationTable()),
                        id -> flushed.getOrDefault(id, Lsn.NONE),
                        Lsn.NONE,
                        _ -> 0L));
        rewriteLog(
                changed.catalog()
                        .coveredByAll(state.lsn(), id -> flushed.getOrDefault(id, Lsn.NONE)),
                lostLogEpoch);
        return losses;
    }

    private static String name(DatasetCatalog catalog, CollectionId id) {
        if (id.equals(StoredCollection.RESERVED_ID)) return "the log streams";
        return catalog.describe(id)
                .map(info -> "collection " + info.name() + " (id " + id + ")")
                .orElse("collection " + id);
    }

    private void rewriteLog(Lsn covered, @Nullable Epoch lostLogEpoch) throws IOException {
        if (covered.equals(Lsn.NONE)) return;
        Path log = files.resolve(DirectoryLayout.LOG);
        Path rewritten = Files.createDirectories(files.resolve(DirectoryLayout.LOG + ".new"));
        try (var target = WriteAheadLog.open(rewritten, LogSettings.DEFAULT)) {
            if (lostLogEpoch == null) copyAfter(covered, log, target);
            else target.resetAfter(covered, lostLogEpoch);
        }
        FileTrees.delete(log);
        Files.move(rewritten, log);
    }

    private static void copyAfter(Lsn covered, Path log, WriteAheadLog target) {
        WriteAheadLog.completeCopy(log);
        try (var source = WriteAheadLog.open(log, LogSettings.DEFAULT);
                LogReader reader = source.read(covered.next())) {
            target.resetAfter(
                    covered,
                    source.epochs().stream()
                            .filter(end -> end.last().compareTo(covered) >= 0)
                            .findFirst()
                            .orElseThrow()
                            .epoch());
            while (reader.nextLsn().compareTo(source.lastLsn()) <= 0) {
                LogEntry entry = Objects.requireNonNull(reader.next());
                target.append(entry.epoch(), entry.type(), entry.version(), entry.payload());
            }
        }
    }
}
