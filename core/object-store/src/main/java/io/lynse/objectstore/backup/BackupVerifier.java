package io.lynse.objectstore.backup;

import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest.ReferencedObject;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.text.Quantities;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads every object of a backup, and compares its length and checksum with the manifest's. */
public final class BackupVerifier {
    private final ObjectStore store;

    public BackupVerifier(ObjectStore store) {
        this.store = store;
    }

    /**
     * Returns a report that names every missing or corrupt object.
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
            } catch (ObjectStoreException failed) {
                String problem =
                        switch (failed.failure()) {
                            case MISSING -> "missing";
                            case CORRUPT -> "corrupt";
                            case MISCONFIGURED, UNAVAILABLE -> throw failed;
                        };
                lines.add(problem + ": " + store.locate(object.key()));
                badKeys.add(object.key());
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
            return BackupReport.of(
                    "backup %s is intact: %d objects, %s"
                            .formatted(backup.name(), objects.size(), totalSize),
                    result);
        }
        return new BackupReport(
                lines,
                result,
                "%d of the %d objects of backup %s are missing or corrupt; recover them from a copy of the store, or use another backup"
                        .formatted(badKeys.size(), objects.size(), backup.name()));
    }
}
