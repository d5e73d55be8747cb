package io.lynse.shard.upload;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.objectstore.store.ObjectStore.ObjectContent;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.FileChecksum;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * One file of a checkpoint lease as the content of an upload. The checksum is computed from the
 * bytes that the store reads, and a corrupt file fails before its last bytes are returned. A
 * corrupt file therefore never becomes an object.
 */
final class LeasedFile implements ObjectContent {
    private static final int BUFFER_BYTES = 1 << 18;

    private final CheckpointLease lease;
    private final int index;
    private final CheckpointFile file;
    private final FileChecksum checksum;
    private volatile @Nullable LynseException failure;

    LeasedFile(CheckpointLease lease, int index) {
        this.lease = lease;
        this.index = index;
        file = lease.manifest().files().get(index);
        checksum = new FileChecksum(file);
    }

    @Override
    public InputStream open(long offset) {
        return new FileStream(offset);
    }

    /** Returns whether the upload failed because the file is corrupt or unreadable. */
    boolean isCorrupt() {
        LynseException failed = failure;
        return failed != null && failed.error() instanceof LynseError.Internal;
    }

    /** Throws the local failure, if there was one. The store reports it as its own failure. */
    void rethrowFailure() {
        LynseException failed = failure;
        if (failed != null) throw failed;
    }

    /** Reads the next chunk, and adds the bytes that no earlier part or attempt has added. */
    private synchronized void read(long offset, ByteBuffer chunk) {
        rethrowFailure();
        // Parts can be read out of order, and the checksum needs the bytes in order.
        while (checksum.bytes() < offset) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), offset - checksum.bytes()));
            lease.read(index, checksum.bytes(), chunk);
            checksum.add(chunk.flip());
        }
        lease.read(index, offset, chunk.clear());
        chunk.flip();
        long known = checksum.bytes() - offset;
        if (known < chunk.limit()) checksum.add(chunk.duplicate().position((int) known));
        if (checksum.bytes() == file.bytes() && !checksum.matches()) {
            throw new LynseException(
                    new LynseError.Internal(
                            "the local file "
                                    + file.path()
                                    + " does not match its checksum and was not uploaded; check"
                                    + " the disk, and rebuild or restore this replica"));
        }
    }

    private final class FileStream extends InputStream {
        private final ByteBuffer chunk =
                ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, file.bytes())).limit(0);
        private long nextOffset;

        FileStream(long offset) {
            nextOffset = offset;
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(chunk.get()) : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) return 0;
            if (!fill()) return -1;
            int bytes = Math.min(length, chunk.remaining());
            chunk.get(into, offset, bytes);
            return bytes;
        }

        private boolean fill() throws IOException {
            if (chunk.hasRemaining()) return true;
            if (nextOffset >= file.bytes()) return false;
            try {
                LeasedFile.this.read(nextOffset, chunk);
            } catch (LynseException failed) {
                failure = failed;
                chunk.limit(0);
                throw new IOException(failed.getMessage(), failed);
            }
            nextOffset += chunk.remaining();
            return true;
        }
    }
}
