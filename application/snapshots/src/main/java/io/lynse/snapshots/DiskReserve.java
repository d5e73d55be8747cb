package io.lynse.snapshots;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Keeps snapshot files from filling their disk, which by default also holds the data. The reserve
 * lies above the default hard watermark, so that a snapshot fails before the writes do.
 */
final class DiskReserve {
    private static final long RESERVE_BYTES_MAX = 2560L << 20;
    private static final int RESERVE_PERCENT = 6;
    private static final int CHECK_INTERVAL_BYTES = 4 << 20;

    private final Path directory;

    /** Creates the reserve of the disk of a directory, which must exist when it is checked. */
    DiskReserve(Path directory) {
        this.directory = directory;
    }

    /** Throws Unavailable if writing more bytes would use the reserve. */
    void require(long bytes) throws IOException {
        FileStore disk = Files.getFileStore(directory);
        long reserve = Math.min(RESERVE_BYTES_MAX, disk.getTotalSpace() / 100 * RESERVE_PERCENT);
        long free = disk.getUsableSpace();
        if (bytes <= free - reserve) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        ("not enough disk space for the snapshot: --snapshot-root has %d MiB free,"
                             + " and %d MiB must remain. Delete snapshots, or use a larger disk.")
                                .formatted(free >> 20, reserve >> 20),
                        Duration.ofMinutes(1)));
    }

    /** Returns a stream that fails before it uses the reserve. */
    OutputStream guard(OutputStream file) {
        return new FilterOutputStream(file) {
            private long allowedBytes;

            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (length > allowedBytes) {
                    long next = Math.max(length, CHECK_INTERVAL_BYTES);
                    require(next);
                    allowedBytes = next;
                }
                allowedBytes -= length;
                out.write(bytes, offset, length);
            }
        };
    }
}
