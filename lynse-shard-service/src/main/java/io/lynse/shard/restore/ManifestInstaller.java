package io.lynse.shard.restore;

import io.lynse.error.IoErrors;
import io.lynse.files.ParallelTransfers;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.LostObjects.LostObject;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.restore.LossReports;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.shard.transfer.StoredCheckpoints;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.storage.transfer.CorruptCheckpointException;
import io.lynse.storage.transfer.IncomingFiles.AppendResult;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Fetches the checkpoint of a manifest from the object store. The files pass through the {@link
 * CheckpointReceiver}, so the replica is unchanged until all of them are verified, and a later
 * attempt reuses the staged files. Blocks in the store stay there; their existence and length are
 * checked, and the checksums of the first ones.
 *
 * <p>All methods block. They throw {@link ObjectStoreException}, whose message names the object and
 * the fix.
 */
public final class ManifestInstaller implements StoredCheckpoints {
    private static final int CHUNK_BYTES = 1 << 18;

    /**
     * Unless a loss is accepted, a restore downloads at most this much of the blocks to verify
     * them.
     */
    private static final long VERIFIED_BLOCK_BYTES_MAX = 256L << 20;

    private final ObjectStore store;

    public ManifestInstaller(ObjectStore store) {
        this.store = store;
    }

    /** Returns the checkpoints of a process, which may have no object store. */
    public static StoredCheckpoints of(ConfiguredStore configured) {
        return configured
                .store()
                .<StoredCheckpoints>map(ManifestInstaller::new)
                .orElse(StoredCheckpoints.NONE);
    }

    @Override
    public @Nullable CheckpointContents stage(
            RestoreRequest request, CheckpointReceiver receiver, BooleanSupplier cancelled) {
        return stage(
                new BucketReader(store).manifestOrCopy(request.manifestKey()),
                request.lossReportKey(),
                receiver,
                cancelled);
    }

    /**
     * Fetches and verifies the files. {@link LocalReplica#install} then installs them.
     *
     * @param lossReportKey null if a lost object is an error; otherwise where to list what is left
     *     out
     * @return the checkpoint's contents, or null if {@code cancelled} returned true
     */
    public @Nullable CheckpointContents stage(
            StoredManifest manifest,
            @Nullable String lossReportKey,
            CheckpointReceiver receiver,
            BooleanSupplier cancelled) {
        boolean lossAccepted = lossReportKey != null;
        Map<String, LostObject> lost = new ConcurrentSkipListMap<>();
        Set<ManifestFile> corruptFiles = ConcurrentHashMap.newKeySet();
        LostObjects.find(store, manifest).forEach(each -> lost.put(each.key(), each));
        requireTolerable(manifest, lost, lossAccepted);
        Consumer<ManifestFile> onCorrupt =
                file -> {
                    if (!lossAccepted || !file.isPacked())
                        throw corrupt(file.key(), "checksum mismatch");
                    corruptFiles.add(file);
                };
        int known;
        // A file that turns out to be corrupt changes the set of files to stage.
        do {
            known = lost.size() + corruptFiles.size();
            List<ManifestFile> files =
                    new ManifestSalvage(manifest, lost.keySet(), corruptFiles).files();
            receiver.begin(checkpoint(manifest, files));
            ParallelTransfers.forEach(
                    byObject(files, receiver.missing()),
                    parts -> {
                        if (isLost(
                                parts.getFirst().file().key(),
                                lost,
                                () -> fetch(parts, receiver, onCorrupt, cancelled)))
                            requireTolerable(manifest, lost, lossAccepted);
                    });
            if (cancelled.getAsBoolean()) return null;
        } while (lost.size() + corruptFiles.size() > known);
        verifyBlocks(manifest, lost, lossAccepted, cancelled);
        if (cancelled.getAsBoolean()) return null;
        if (lossReportKey != null && !(lost.isEmpty() && corruptFiles.isEmpty())) {
            LossReports.record(
                    store,
                    lossReportKey,
                    new ManifestSalvage(manifest, lost.keySet(), corruptFiles)
                            .apply(receiver.salvage()));
        }
        try {
            return receiver.verify(cancelled);
        } catch (CorruptCheckpointException unusable) {
            receiver.discard();
            throw corrupt(manifest.key(), unusable.getMessage() + "; restore another backup");
        }
    }

    private static void requireTolerable(
            StoredManifest manifest, Map<String, LostObject> lost, boolean lossAccepted) {
        if (lost.isEmpty()) return;
        if (!lossAccepted) throw LostObjects.refusal(List.copyOf(lost.values()));
        for (ManifestFile file : manifest.files()) {
            LostObject catalog = file.isCatalog() ? lost.get(file.key()) : null;
            if (catalog != null) {
                throw new ObjectStoreException(
                        StoreFailure.MISSING,
                        catalog.description()
                                + ". No file of this checkpoint can be restored without it. Put an"
                                + " intact copy back, or empty the data directories and restore"
                                + " another backup or the newest state with --accept-data-loss",
                        null);
            }
        }
    }

    /** Runs a read, and adds the object to {@code lost} if it is missing or corrupt. */
    private static boolean isLost(String key, Map<String, LostObject> lost, Runnable read) {
        try {
            read.run();
            return false;
        } catch (ObjectStoreException failed) {
            if (!failed.isLostObject()) throw failed;
            lost.put(key, new LostObject(key, String.valueOf(failed.getMessage())));
            return true;
        }
    }

    private void verifyBlocks(
            StoredManifest manifest,
            Map<String, LostObject> lost,
            boolean lossAccepted,
            BooleanSupplier cancelled) {
        var reader = new BucketReader(store);
        long budget = lossAccepted ? Long.MAX_VALUE : VERIFIED_BLOCK_BYTES_MAX;
        var segments = new ArrayList<ManifestSegment>();
        for (StoredManifest.ManifestBlock block : manifest.blocks()) {
            for (ManifestSegment segment : block.eventSegments()) {
                budget -= segment.bytes();
                if (budget >= 0) segments.add(segment);
            }
        }
        ParallelTransfers.forEach(
                segments,
                segment -> {
                    if (!cancelled.getAsBoolean()
                            && isLost(segment.key(), lost, () -> reader.verify(segment.object())))
                        requireTolerable(manifest, lost, lossAccepted);
                });
    }

    private CheckpointManifest checkpoint(StoredManifest manifest, List<ManifestFile> files) {
        try {
            return new CheckpointManifest(
                    manifest.lsn(),
                    files.stream()
                            .map(ManifestFile::file)
                            .map(file ->
                                    new CheckpointFile(
                                            file.path(),
                                            file.bytes(),
                                            file.checksummedBytes(),
                                            file.crc32()))
                            .toList());
        } catch (IllegalArgumentException invalid) {
            throw corrupt(manifest.key(), String.valueOf(invalid.getMessage()));
        }
    }

    /** The missing end of a file, with its position in the file's object. */
    private record MissingPart(ManifestFile file, MissingRange range) {
        long start() {
            return file.offset() + range.from();
        }

        long end() {
            return start() + range.bytes();
        }
    }

    /** Returns the parts of each object in ascending order. */
    private static List<List<MissingPart>> byObject(
            List<ManifestFile> files, List<MissingRange> missing) {
        return List.copyOf(
                missing.stream()
                        .map(range -> new MissingPart(files.get(range.file()), range))
                        .sorted(Comparator.comparingLong(MissingPart::start))
                        .collect(Collectors.groupingBy(part -> part.file().key()))
                        .values());
    }

    /** Fetches the parts of one object with a single GET, and discards the bytes between them. */
    private void fetch(
            List<MissingPart> parts,
            CheckpointReceiver receiver,
            Consumer<ManifestFile> onCorrupt,
            BooleanSupplier cancelled) {
        if (cancelled.getAsBoolean()) return;
        ManifestFile file = parts.getFirst().file();
        long position = parts.getFirst().start();
        var chunk = new byte[Math.clamp(file.objectBytes(), 1, CHUNK_BYTES)];
        try (InputStream in = store.get(file.key(), position)) {
            for (MissingPart part : parts) {
                while (position < part.end()) {
                    if (cancelled.getAsBoolean()) return;
                    boolean gap = position < part.start();
                    long wanted = (gap ? part.start() : part.end()) - position;
                    int length = in.readNBytes(chunk, 0, (int) Math.min(chunk.length, wanted));
                    if (length == 0)
                        throw corrupt(
                                file.key(),
                                "it has " + position + " bytes instead of " + file.objectBytes());
                    if (!gap
                            && receiver.append(
                                            part.range().file(),
                                            position - part.file().offset(),
                                            ByteBuffer.wrap(chunk, 0, length))
                                    == AppendResult.CORRUPT) onCorrupt.accept(part.file());
                    position += length;
                }
            }
        } catch (IOException failed) {
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "cannot read "
                            + store.locate(file.key())
                            + ": "
                            + IoErrors.describe(failed)
                            + "; check the store, and try again",
                    failed);
        }
    }

    private ObjectStoreException corrupt(String key, String reason) {
        return new ObjectStoreException(
                StoreFailure.CORRUPT,
                "the object " + store.locate(key) + " is corrupt (" + reason + ")",
                null);
    }
}
