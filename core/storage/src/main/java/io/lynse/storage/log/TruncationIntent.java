package io.lynse.storage.log;

import io.lynse.model.Checksums;
import io.lynse.model.cluster.Lsn;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A durable record of the intent to truncate the log's tail or discard the whole log. Later frames
 * may mark the removed entries as durable, so a crash during truncation would look like corruption
 * without this file. It is deleted when the truncation completes.
 *
 * <p>The file {@code cut} has 40 bytes, little-endian: the sequence numbers of the first (8) and
 * last (8) retained segments, the truncation offset in the last one (8), the next LSN (8), zero
 * (4), and the CRC32C of bytes 0 to 35 (4).
 */
record TruncationIntent(long first, long last, int offset, long lsn) {

    private static final String NAME = "cut";
    private static final String TEMPORARY = "cut.tmp";
    private static final int BYTES = 40;

    void write(LogDisk disk) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(first)
                .putLong(last)
                .putLong(offset)
                .putLong(lsn)
                .putInt(0)
                .putInt(Checksums.crc32c(out, 0, BYTES - 4));
        try (LogDisk.File file = disk.create(TEMPORARY)) {
            file.write(out.flip(), 0);
            file.sync();
        }
        disk.rename(TEMPORARY, NAME);
        disk.syncDirectory();
    }

    static void clear(LogDisk disk) throws IOException {
        disk.delete(NAME);
        disk.syncDirectory();
    }

    /** Deletes a recorded intent without executing it. */
    static void discard(LogDisk disk) throws IOException {
        if (disk.list().contains(NAME)) clear(disk);
    }

    /**
     * Completes a truncation that a crash interrupted.
     *
     * @param sequences the sequence numbers of the segments on disk, ascending
     * @return the sequence numbers of the remaining segments
     */
    static List<Long> finish(LogDisk disk, List<Long> sequences) throws IOException {
        if (!disk.list().contains(NAME)) return sequences;
        TruncationIntent intent = read(disk);
        if (!sequences.contains(intent.last)) {
            throw new LogCorruptedException(
                    disk.path(SegmentFiles.name(intent.last)),
                    0,
                    new Lsn(intent.lsn),
                    "the segment file is missing");
        }
        var remaining = new ArrayList<>(sequences);
        while (remaining.getLast() > intent.last) delete(disk, remaining.removeLast());
        while (remaining.getFirst() < intent.first) delete(disk, remaining.removeFirst());
        try (LogDisk.File file = disk.open(SegmentFiles.name(intent.last))) {
            SegmentFiles.zero(file, intent.offset, (int) file.size());
            file.sync();
        }
        clear(disk);
        return remaining;
    }

    private static TruncationIntent read(LogDisk disk) throws IOException {
        ByteBuffer in = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (LogDisk.File file = disk.open(NAME)) {
            file.read(in, 0);
        }
        if (in.hasRemaining() || in.getInt(BYTES - 4) != Checksums.crc32c(in, 0, BYTES - 4)) {
            throw new LogCorruptedException(
                    disk.path(NAME), 0, Lsn.NONE, "the truncation intent file is corrupt");
        }
        return new TruncationIntent(
                in.getLong(0), in.getLong(8), (int) in.getLong(16), in.getLong(24));
    }

    private static void delete(LogDisk disk, long sequence) throws IOException {
        disk.delete(SegmentFiles.name(sequence));
        disk.syncDirectory();
    }
}
