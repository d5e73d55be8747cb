package io.lynse.objectstore.backup;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.EncodedBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.text.Quantities;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds, lists, stores and deletes the backups of all clusters in a store. An operator refers to a
 * backup as {@code NAME} or {@code CLUSTER/NAME}.
 */
public final class BackupCatalog {
    private final ObjectStore store;
    private final BucketReader reader;

    public BackupCatalog(ObjectStore store) {
        this.store = store;
        this.reader = new BucketReader(store);
    }

    /**
     * Returns the name part of a reference.
     *
     * @throws LynseException InvalidArgument if it is not a valid name
     */
    public static String nameOf(String reference) {
        return BucketLayout.requireBackupName(reference.substring(reference.lastIndexOf('/') + 1));
    }

    /** Lists the backups, oldest first. An unreadable backup is listed with its error. */
    public BackupReport list() {
        var backups = new ArrayList<BackupSummary>();
        var unreadable = new ArrayList<Map<String, Object>>();
        for (String cluster : reader.clusterIds()) {
            for (String name : reader.backupNames(cluster)) {
                try {
                    reader.encodedBackup(cluster, name)
                            .map(BackupSummary::of)
                            .ifPresent(backups::add);
                } catch (ObjectStoreException failed) {
                    if (failed.failure() != ObjectStoreException.StoreFailure.CORRUPT) throw failed;
                    unreadable.add(
                            Map.of(
                                    "name",
                                    name,
                                    "cluster",
                                    cluster,
                                    "error",
                                    String.valueOf(failed.getMessage())));
                }
            }
        }
        backups.sort(Comparator.comparing(BackupSummary::created));
        var lines = new ArrayList<>(table(backups));
        unreadable.forEach(
                each -> lines.add(each.get("name") + " is unreadable: " + each.get("error")));
        if (lines.isEmpty()) lines.add("no backups in " + store.locate(""));
        var all = new ArrayList<>(backups.stream().map(BackupSummary::toJson).toList());
        all.addAll(unreadable);
        return new BackupReport(lines, Map.of("backups", all), null);
    }

    private static List<String> table(List<BackupSummary> backups) {
        if (backups.isEmpty()) return List.of();
        int width = backups.stream().mapToInt(each -> each.name().length()).reduce(4, Math::max);
        String row = "%-" + width + "s  %-20s  %6s  %9s  %s";
        var lines = new ArrayList<String>();
        lines.add(row.formatted("NAME", "COMPLETE UP TO", "GROUPS", "SIZE", "CLUSTER"));
        for (BackupSummary each : backups) {
            lines.add(
                    row.formatted(
                            each.name(),
                            each.completeUntil().truncatedTo(ChronoUnit.SECONDS),
                            each.groups(),
                            Quantities.decimalSize(each.bytes()),
                            each.cluster()));
        }
        return lines;
    }

    /** A backup without its manifests, which are too large to keep for all backups. */
    private record BackupSummary(
            String name,
            String cluster,
            Instant created,
            Instant completeUntil,
            int groups,
            long bytes) {
        static BackupSummary of(EncodedBackup backup) {
            var times = new TreeSet<Instant>();
            long bytes = 0;
            for (Iterator<StoredManifest> each = backup.manifests().iterator(); each.hasNext(); ) {
                StoredManifest manifest = each.next();
                times.add(manifest.completeUntil());
                bytes += manifest.bytes();
            }
            return new BackupSummary(
                    backup.name(),
                    backup.cluster(),
                    backup.created(),
                    times.isEmpty() ? backup.created() : times.first(),
                    backup.encodedManifests().size(),
                    bytes);
        }

        Map<String, Object> toJson() {
            return new TreeMap<>(
                    Map.of(
                            "name",
                            name,
                            "cluster",
                            cluster,
                            "created",
                            created,
                            "complete_until",
                            completeUntil,
                            "groups",
                            groups,
                            "bytes",
                            bytes));
        }
    }

    /**
     * Checks that no cluster in the store has a backup of this name, so that a name is enough for a
     * restore.
     *
     * @throws LynseException Conflict otherwise; InvalidArgument if the name is invalid or reserved
     */
    public void requireUnused(String name) {
        if (name.equals(BucketReader.LATEST_STATE)) {
            throw new LynseException(
                    LynseError.invalid(
                            "name",
                            "the name "
                                    + name
                                    + " is reserved for a cluster's newest uploads; choose another"
                                    + " name"));
        }
        List<String> owners = owners(BucketLayout.requireBackupName(name));
        if (owners.isEmpty()) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "the backup %s/%s already exists and is never overwritten; choose another name"
                                .formatted(owners.getFirst(), name)));
    }

    /** Publishes a backup with a single PUT. Its referenced objects must already be stored. */
    public BackupReport publish(EncodedBackup backup) {
        requireUnused(backup.name());
        // A backup that is unreadable or has unknown blocks would stop every sweep.
        if (backup.manifestBytes() > EncodedBackup.MANIFEST_BYTES_MAX) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "cannot create the backup %s, because its manifests have %d bytes, and the limit is %d; drop log streams or shorten their retention"
                                    .formatted(
                                            backup.name(),
                                            backup.manifestBytes(),
                                            EncodedBackup.MANIFEST_BYTES_MAX)));
        }
        backup.manifests().forEach(StoredManifest::requireAllBlocks);
        BackupSummary summary = BackupSummary.of(backup);
        store.put(backup.key(), backup.encode());

        return BackupReport.of(
                "backup %s created: %s, complete up to %s"
                        .formatted(
                                backup.name(),
                                Quantities.decimalSize(summary.bytes()),
                                summary.completeUntil()),
                summary.toJson());
    }

    /** Deletes a backup, even a corrupt one. Another cluster's backup needs the qualified form. */
    public BackupReport delete(String ownCluster, String reference) {
        String cluster = clusterOf(reference);
        String name = nameOf(reference);
        if (!cluster.equals(ownCluster) && reference.equals(name)) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the backup %s belongs to another cluster; to delete it, name it as %s/%s"
                                    .formatted(name, cluster, name)));
        }
        store.delete(BucketLayout.backup(cluster, name));
        return BackupReport.of("backup " + name + " deleted", Map.of("name", name));
    }

    /**
     * Returns the cluster that has the backup.
     *
     * @throws LynseException NotFound if there is none; Conflict if there are several
     */
    String clusterOf(String reference) {
        String name = nameOf(reference);
        List<String> owners =
                owners(name).stream()
                        .filter(cluster ->
                                reference.equals(name) || reference.equals(cluster + "/" + name))
                        .toList();
        if (owners.size() == 1) return owners.getFirst();
        if (owners.isEmpty()) throw notFound(reference);
        throw new LynseException(
                new LynseError.Conflict(
                        "the clusters %s each have a backup %s; name it as CLUSTER/%s"
                                .formatted(owners, name, name)));
    }

    LynseException notFound(String reference) {
        return new LynseException(
                new LynseError.NotFound("backup", reference + " in " + store.locate("")));
    }

    private List<String> owners(String name) {
        return reader.clusterIds().stream()
                .filter(cluster -> reader.backupNames(cluster).contains(name))
                .toList();
    }
}
