package io.lynse.http.snapshot;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Checksums;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.SnapshotFile;
import io.lynse.snapshots.SnapshotFileStore;

import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Reads a snapshot file in chunks, from this process or another one. The last chunk is withheld
 * unless the checksum matches, so a reader never receives all of a corrupt file.
 */
public final class SnapshotDownload extends InputStream {
    private final SnapshotFileStore store;
    private final CollectionName collection;
    private final SnapshotFile file;
    private final MessageDigest digest = Checksums.sha256();
    private byte[] chunk = new byte[0];
    private int position;
    private long fetchedBytes;

    SnapshotDownload(
            SnapshotFileStore store,
            CollectionName collection,
            SnapshotFile file,
            RequestMemory memory) {
        this.store = store;
        this.collection = collection;
        this.file = file;
        // The HTTP client copies a chunk, while the previous one is still referenced.
        memory.countHeap(3 * Math.min(file.bytes(), SnapshotFileStore.CHUNK_BYTES));
    }

    public SnapshotFile file() {
        return file;
    }

    @Override
    public int read() {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (position == chunk.length) {
            if (fetchedBytes >= file.bytes()) return -1;
            fetch();
        }
        int count = Math.min(length, chunk.length - position);
        System.arraycopy(chunk, position, target, offset, count);
        position += count;
        return count;
    }

    private void fetch() {
        byte[] next = store.read(collection, file.name(), fetchedBytes);
        digest.update(next);
        fetchedBytes += next.length;
        boolean last = next.length == 0 || fetchedBytes >= file.bytes();
        if (last && !HexFormat.of().formatHex(digest.digest()).equals(file.sha256())) {
            throw new LynseException(
                    new LynseError.Internal(
                            "the stored snapshot "
                                    + file.name()
                                    + " is corrupt: checksum mismatch"));
        }
        chunk = next;
        position = 0;
    }
}
