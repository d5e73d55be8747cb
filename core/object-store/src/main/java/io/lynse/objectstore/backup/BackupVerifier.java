package io.lynse.objectstore.backup;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.CorruptionMarks;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest.ReferencedObject;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.text.Quantities;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads every object of a backup, and compares its length and checksum with the manifest's. */
public final class BackupVerifier {
    private final ObjectStore store;

    public BackupVerifier(ObjectStore store) {
        this.store = store;
    }

    /**
     * Returns a report that names every missing or corrupt object, and updates the {@link
     * CorruptionMarks}.
     *
     * @throws ObjectStoreException if the backup's own object is corrupt, or if the store fails
     */
    public BackupReport verify(String reference, Consumer<String> progress) {
        var catalog = new BackupCatalog(store);
        var reader = new BucketReader(store);
        StoredBackup backup =
                reader.backup(catalog.clusterOf(reference), BackupCatalog.nameOf(reference))
                        .orElseThrow(() -> catalog.notFound(reference));
        List<ReferencedObject> objects =
                backup.manifests().stream().flatMap(each -> each.objects().stream()).toList();
        String totalSize = Quantities.decimalSize(backup.bytes());
        var lines = new ArrayList<String>();
        var badKeys = new ArrayList<String>();
        Set<String> marked =
                CorruptionMarks.among(store, objects.stream().map(ReferencedObject::key).toList());
        int done = 0;
        long doneBytes = 0;
        for (ReferencedObject object : objects) {
            progress.accept(
                    "verified %d of %d objects, %s of %s"
                            .formatted(
                                    done++,
                                    objects.size(),
                                    Quantities.decimalSize(doneBytes),
                                    totalSize));
            try {
                reader.verify(object);
                if (marked.contains(object.key()))
                    updateMark(() -> CorruptionMarks.remove(store, object.key()), lines);
            } catch (ObjectStoreException failed) {
                String problem =
                        switch (failed.failure()) {
                            case MISSING -> "missing";
                            case CORRUPT -> "corrupt";
                            case MISCONFIGURED, UNAVAILABLE -> throw failed;
                        };
                if (BucketLayout.isBlockSummary(object.key())) {
                    lines.add(
                            "%s block summary: %s; no events are lost, but queries of that block are slower"
                                    .formatted(problem, store.locate(object.key())));
                } else {
                    lines.add(problem + ": " + store.locate(object.key()));
                    badKeys.add(object.key());
                    if (failed.failure() == ObjectStoreException.StoreFailure.CORRUPT
                            && !marked.contains(object.key()))
                        updateMark(() -> CorruptionMarks.add(store, object.key()), lines);
                }
            }
            doneBytes += object.bytes();
        }
        Map<String, Object> result =
                Map.of(
                        "name",
                        backup.name(),
                        "objects",
                        objects.size(),
                        "bytes",
                        doneBytes,
                        "bad_keys",
                        badKeys);
        if (badKeys.isEmpty()) {
            lines.add(
                    "backup %s is intact: %d objects, %s"
                            .formatted(backup.name(), objects.size(), totalSize));
            return new BackupReport(lines, result, null);
        }
        return new BackupReport(
                lines,
                result,
                "%d of the %d objects of backup %s are missing or corrupt; recover them from a copy of the store, or use another backup"
                        .formatted(badKeys.size(), objects.size(), backup.name()));
    }

    /** A verification must also work with read-only credentials. */
    private static void updateMark(Runnable update, List<String> lines) {
        try {
            update.run();
        } catch (ObjectStoreException failed) {
            lines.add(
                    "cannot record the result for later backups; verify again with write access: "
                            + failed.getMessage());
        }
    }
}
