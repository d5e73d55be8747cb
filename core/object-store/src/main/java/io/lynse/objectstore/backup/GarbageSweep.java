package io.lynse.objectstore.backup;

import io.lynse.objectstore.layout.BucketKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.policy.GarbageScan;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.text.Quantities;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Deletes the garbage that {@link GarbageScan} finds, and counts its work. Thread-safe. */
public final class GarbageSweep {

    /** Bounds the duration of one sweep and the size of its report. */
    public static final int OBJECTS_MAX = 10_000;

    private final ObjectStore store;
    private final Duration grace;
    private final int objectsMax;
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong deletedObjects = new AtomicLong();
    private final AtomicLong deletedBytes = new AtomicLong();

    public GarbageSweep(ObjectStore store, Duration grace, int objectsMax) {
        this.store = store;
        this.grace = grace;
        this.objectsMax = objectsMax;
    }

    /** Lists what {@link #run} would delete. */
    public BackupReport dryRun(String cluster, Instant now) {
        return report(GarbageScan.find(store, cluster, now, grace), true);
    }

    /**
     * Deletes garbage up to the limit.
     *
     * @throws ObjectStoreException if a root is unreadable, in which case nothing is deleted, or if
     *     a deletion fails
     */
    public BackupReport run(String cluster, Instant now, Consumer<String> progress) {
        try {
            progress.accept("looking for garbage");
            List<ObjectInfo> garbage = GarbageScan.find(store, cluster, now, grace);
            int count = Math.min(garbage.size(), objectsMax);
            for (int i = 0; i < count; i++) {
                progress.accept("deleted %d of %d objects".formatted(i, count));
                store.delete(garbage.get(i).key());
                deletedObjects.incrementAndGet();
                deletedBytes.addAndGet(garbage.get(i).bytes());
            }
            runs.incrementAndGet();
            return report(garbage, false);
        } catch (RuntimeException failed) {
            failures.incrementAndGet();
            throw failed;
        }
    }

    private BackupReport report(List<ObjectInfo> garbage, boolean dryRun) {
        List<ObjectInfo> batch = garbage.subList(0, Math.min(garbage.size(), objectsMax));
        var lines = new ArrayList<String>();
        var listed = new ArrayList<Map<String, Object>>();
        for (ObjectInfo each : batch) {
            String reason = reason(BucketLayout.parse(each.key()).orElseThrow());
            listed.add(Map.of("key", each.key(), "bytes", each.bytes(), "reason", reason));
            if (dryRun) lines.add(store.locate(each.key()) + ": " + reason);
        }
        long bytes = batch.stream().mapToLong(ObjectInfo::bytes).sum();
        int remaining = garbage.size() - batch.size();
        lines.add(
                "%s %d objects, %s%s"
                        .formatted(
                                dryRun ? "would delete" : "deleted",
                                batch.size(),
                                Quantities.decimalSize(bytes),
                                remaining == 0
                                        ? ""
                                        : "; " + remaining + " more remain for the next sweep"));
        boolean versioned = store.keepsDeletedVersions();
        if (versioned) {
            lines.add(
                    "the bucket is versioned: deleted objects use space until a lifecycle rule"
                            + " expires their noncurrent versions");
        }
        return new BackupReport(
                lines,
                Map.of(
                        "versioned_bucket",
                        versioned,
                        "dry_run",
                        dryRun,
                        "objects",
                        batch.size(),
                        "bytes",
                        bytes,
                        "remaining",
                        remaining,
                        "garbage",
                        listed),
                null);
    }

    private static String reason(BucketKey key) {
        return switch (key) {
            case BucketKey.ImageKey _ -> "metadata superseded before the grace period";
            case BucketKey.ManifestKey _ -> "checkpoint superseded before the grace period";
            case BucketKey.ClaimKey _ -> "claim of an earlier upload epoch";
            case BucketKey.FileKey _ -> "file of no backup or retained checkpoint";
            case BucketKey.BlockKey _ ->
                    "expired or duplicate log block of no backup or retained checkpoint";
            case BucketKey.BackupKey _, BucketKey.RestorePlanKey _ ->
                    throw new IllegalStateException("a root cannot be garbage: " + key);
        };
    }

    public long runs() {
        return runs.get();
    }

    public long failures() {
        return failures.get();
    }

    public long deletedObjects() {
        return deletedObjects.get();
    }

    public long deletedBytes() {
        return deletedBytes.get();
    }
}
