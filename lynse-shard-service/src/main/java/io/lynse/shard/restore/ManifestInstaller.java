package io.lynse.shard.restore;

import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.shard.snapshot.StoredSnapshots;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.snapshot.CheckpointManifest;
import io.lynse.storage.snapshot.CorruptSnapshotException;
import io.lynse.storage.snapshot.IncomingFiles.AppendResult;
import io.lynse.storage.snapshot.IncomingFiles.MissingRange;
import io.lynse.storage.snapshot.SnapshotContents;
import io.lynse.storage.snapshot.SnapshotReceiver;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.function.BooleanSupplier;

/**
 * Fetches the checkpoint of a manifest from the object store. The files pass through the {@link
 * SnapshotReceiver}, so the replica is unchanged until all of them are verified, and a later
 * attempt reuses the staged files. Blocks in the store stay there; only their existence and length
 * are checked.
 *
 * <p>All methods block. They throw {@link ObjectStoreException}, whose message names the object and
 * the fix.
 */
public final class ManifestInstaller implements StoredSnapshots {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final String FIX =
            "; put an intact copy of the object back, or restore another backup";

    private final ObjectStore store;

    public ManifestInstaller(ObjectStore store) {
        this.store = store;
    }

    /** Returns the snapshots of a process, which may have no object store. */
    public static StoredSnapshots of(ConfiguredStore configured) {
        return configured
                .store()
                .<StoredSnapshots>map(ManifestInstaller::new)
                .orElse(StoredSnapshots.NONE);
    }

    @Override
    public @Nullable SnapshotContents stage(
            String manifestKey, SnapshotReceiver receiver, BooleanSupplier cancelled) {
        return stage(new BucketReader(store).manifestOrCopy(manifestKey), receiver, cancelled);
    }

    /**
     * Fetches and verifies the files. {@link LocalReplica#install} then installs them.
     *
     * @return the checkpoint's contents, or null if {@code cancelled} returned true
     */
    public @Nullable SnapshotContents stage(
            StoredManifest manifest, SnapshotReceiver receiver, BooleanSupplier cancelled) {
        requireBlocks(manifest);
        receiver.begin(checkpoint(manifest));
        var chunk = new byte[CHUNK_BYTES];
        for (MissingRange range : receiver.missing()) {
            if (!fetch(manifest.files().get(range.file()), range, receiver, chunk, cancelled))
                return null;
        }
        try {
            return receiver.verify(cancelled);
        } catch (CorruptSnapshotException unusable) {
            receiver.discard();
            throw corrupt(manifest.key(), String.valueOf(unusable.getMessage()));
        }
    }

    private CheckpointManifest checkpoint(StoredManifest manifest) {
        try {
            return new CheckpointManifest(
                    manifest.lsn(),
                    manifest.files().stream()
                            .map(ManifestFile::file)
                            .map(
                                    file ->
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

    private boolean fetch(
            ManifestFile file,
            MissingRange range,
            SnapshotReceiver receiver,
            byte[] chunk,
            BooleanSupplier cancelled) {
        long end = file.file().bytes();
        try (InputStream in = store.get(file.key(), range.from())) {
            for (long offset = range.from(); offset < end; ) {
                if (cancelled.getAsBoolean()) return false;
                int length = in.readNBytes(chunk, 0, (int) Math.min(chunk.length, end - offset));
                if (length == 0)
                    throw corrupt(file.key(), "it has " + offset + " bytes instead of " + end);
                if (receiver.append(range.file(), offset, ByteBuffer.wrap(chunk, 0, length))
                        == AppendResult.CORRUPT) {
                    throw corrupt(file.key(), "checksum mismatch");
                }
                offset += length;
            }
            return true;
        } catch (IOException failed) {
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "cannot read "
                            + store.locate(file.key())
                            + ": "
                            + failed.getMessage()
                            + "; check the store, and try again",
                    failed);
        }
    }

    /** Lists each directory of blocks once, instead of sending one request per segment. */
    private void requireBlocks(StoredManifest manifest) {
        var listed = new HashSet<String>();
        var lengths = new HashMap<String, Long>();
        for (StoredManifest.ManifestBlock block : manifest.blocks()) {
            for (ManifestSegment segment : block.segments()) {
                String directory = segment.key().substring(0, segment.key().lastIndexOf('/') + 1);
                if (listed.add(directory))
                    store.list(directory).forEach(each -> lengths.put(each.key(), each.bytes()));
                Long length = lengths.get(segment.key());
                if (length == null) {
                    throw new ObjectStoreException(
                            StoreFailure.MISSING,
                            "the object "
                                    + store.locate(segment.key())
                                    + " with events of log stream "
                                    + block.stream()
                                    + " does not exist"
                                    + FIX,
                            null);
                }
                if (length != segment.bytes())
                    throw corrupt(
                            segment.key(),
                            "it has " + length + " bytes instead of " + segment.bytes());
            }
        }
    }

    private ObjectStoreException corrupt(String key, String reason) {
        return new ObjectStoreException(
                StoreFailure.CORRUPT,
                "the object " + store.locate(key) + " is corrupt (" + reason + ")" + FIX,
                null);
    }
}
