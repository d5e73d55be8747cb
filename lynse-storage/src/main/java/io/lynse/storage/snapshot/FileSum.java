package io.lynse.storage.snapshot;

import io.lynse.storage.dataset.CheckpointFile;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** Computes the checksum of a {@link CheckpointFile} incrementally, as its bytes arrive in order. */
final class FileSum {

    private final CheckpointFile file;
    private final CRC32 crc = new CRC32();
    private long bytes;
    private long tail; // The bytes after the checksummed prefix, big-endian.

    FileSum(CheckpointFile file) {
        this.file = file;
    }

    long bytes() {
        return bytes;
    }

    /** Adds the remaining bytes of the buffer without changing its position. */
    void add(ByteBuffer more) {
        ByteBuffer part = more.duplicate();
        int summed = (int) Math.clamp(file.summedBytes() - bytes, 0, part.remaining());
        crc.update(part.slice(part.position(), summed));
        for (int at = part.position() + summed; at < part.limit(); at++) tail = tail << 8 | part.get(at) & 0xFF;
        bytes += part.remaining();
    }

    /** Returns whether the file is complete and matches the checksum in the manifest. */
    boolean fits() {
        boolean tailFits = file.bytes() - file.summedBytes() != Long.BYTES || tail == Integer.toUnsignedLong(file.crc32());
        return bytes == file.bytes() && (int) crc.getValue() == file.crc32() && tailFits;
    }
}
