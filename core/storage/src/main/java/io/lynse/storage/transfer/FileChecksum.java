package io.lynse.storage.transfer;

import io.lynse.storage.dataset.CheckpointFile;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * Computes the checksum of a {@link CheckpointFile} incrementally, as its bytes arrive in order.
 */
public final class FileChecksum {

    private final CheckpointFile file;
    private final CRC32 crc = new CRC32();
    private long bytes;
    private long footer; // The bytes after the checksummed prefix, big-endian.

    public FileChecksum(CheckpointFile file) {
        this.file = file;
    }

    public long bytes() {
        return bytes;
    }

    /** Adds the remaining bytes of the buffer without changing its position. */
    public void add(ByteBuffer chunk) {
        ByteBuffer part = chunk.duplicate();
        int covered = (int) Math.clamp(file.checksummedBytes() - bytes, 0, part.remaining());
        crc.update(part.slice(part.position(), covered));
        for (int index = part.position() + covered; index < part.limit(); index++) {
            footer = footer << 8 | part.get(index) & 0xFF;
        }
        bytes += part.remaining();
    }

    /** Returns whether the file is complete and matches the checksum in the manifest. */
    public boolean matches() {
        boolean footerMatches =
                file.bytes() - file.checksummedBytes() != Long.BYTES
                        || footer == Integer.toUnsignedLong(file.crc32());
        return bytes == file.bytes() && (int) crc.getValue() == file.crc32() && footerMatches;
    }
}
