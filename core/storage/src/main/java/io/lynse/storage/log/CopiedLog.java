package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Repairs a log that was copied block by block while it was being written and trimmed. Every block
 * was read after the copy started, so the copy contains every frame that had been written by then.
 * Any later frame may be missing, and segments that were trimmed during the copy may contain
 * anything.
 */
final class CopiedLog {

    private CopiedLog() {}

    /** See {@link WriteAheadLog#repairCopy}. */
    static Lsn repair(LogDisk disk, SegmentFiles files, Lsn from, Lsn upTo) throws IOException {
        // An interrupted truncation affected only uncommitted entries or entries that are already
        // gone.
        TruncationIntent.discard(disk);
        for (long sequence : obsoleteSegments(disk, files.recover(), from)) {
            disk.delete(SegmentFiles.name(sequence));
        }
        disk.syncDirectory();
        RecoveredLog recovered = LogRecovery.ofCopy(disk, files, upTo);
        for (Segment segment : recovered.segments()) {
            LogDisk.File file = segment.file;
            if (file != null) file.close();
        }
        if (recovered.lastLsn() < upTo.value()) {
            throw new LogCorruptedException(
                    disk.path(SegmentFiles.name(1)),
                    0,
                    upTo,
                    "an entry that the checkpoint needs is missing");
        }
        return new Lsn(recovered.lastLsn());
    }

    /** See {@link WriteAheadLog#completeCopy}. */
    static void complete(LogDisk disk, SegmentFiles files) throws IOException {
        for (long sequence : files.recover()) {
            try (LogDisk.File file = disk.open(SegmentFiles.name(sequence))) {
                SegmentHeader header = SegmentHeader.read(file);
                if (header == null
                        || header.sequence() != sequence
                        || file.size() > header.capacity()) {
                    throw new LogCorruptedException(
                            disk.path(SegmentFiles.name(sequence)),
                            0,
                            Lsn.NONE,
                            "the file does not start with a valid header for this segment");
                }
                SegmentFiles.zero(file, (int) file.size(), header.capacity());
                file.sync();
            }
        }
    }

    /**
     * Returns the segments to delete, newest first. The log keeps only the contiguous run of valid
     * segments that starts where {@code from} is or will be stored.
     */
    private static List<Long> obsoleteSegments(LogDisk disk, List<Long> sequences, Lsn from)
            throws IOException {
        var run = new ArrayList<Long>();
        for (long sequence : sequences) {
            SegmentHeader header = header(disk, sequence);
            if (header == null) continue;
            if (header.beginsAtOrBefore(from.value())) {
                run.clear();
            }
            // Follows a gap: this segment and a missing predecessor were created during the copy.
            else if (run.isEmpty() || run.getLast() + 1 != sequence) continue;
            run.add(sequence);
        }
        var obsolete = new ArrayList<>(sequences);
        obsolete.removeAll(run);
        return obsolete.reversed();
    }

    private static @Nullable SegmentHeader header(LogDisk disk, long sequence) throws IOException {
        try (LogDisk.File file = disk.open(SegmentFiles.name(sequence))) {
            SegmentHeader found = SegmentHeader.read(file);
            return found != null && found.sequence() == sequence && found.capacity() == file.size()
                    ? found
                    : null;
        }
    }
}
