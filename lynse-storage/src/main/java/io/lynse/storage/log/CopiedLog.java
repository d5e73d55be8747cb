package io.lynse.storage.log;

import io.lynse.model.Lsn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Repairs a log that was copied block by block while it was being written and trimmed. Every block was read after the copy started, so the copy contains every frame that had been written by then. Any later frame may be missing, and segments that were trimmed during the copy may contain anything. */
final class CopiedLog {

    private CopiedLog() {}

    /** See {@link WriteAheadLog#mendCopy}. */
    static Lsn mend(LogDisk disk, SegmentFiles files, Lsn from, Lsn upTo) throws IOException {
        CutIntent.forget(disk); // An interrupted truncation affected only uncommitted entries or entries that are already gone.
        for (long sequence : left(disk, files.recover(), from)) {
            disk.delete(SegmentFiles.name(sequence));
        }
        disk.forceDirectory();
        RecoveredLog found = LogRecovery.ofCopy(disk, files, upTo);
        for (Segment segment : found.segments()) {
            LogDisk.File file = segment.file;
            if (file != null) file.close();
        }
        if (found.lastLsn() < upTo.value()) {
            throw new LogDamagedException(disk.path(SegmentFiles.name(1)), 0, upTo, "an entry that the checkpoint needs is missing");
        }
        return new Lsn(found.lastLsn());
    }

    /** See {@link WriteAheadLog#completeCopy}. */
    static void complete(LogDisk disk, SegmentFiles files) throws IOException {
        for (long sequence : files.recover()) {
            try (LogDisk.File file = disk.open(SegmentFiles.name(sequence))) {
                SegmentHeader header = SegmentHeader.read(file);
                if (header == null || header.sequence() != sequence || file.size() > header.capacity()) {
                    throw new LogDamagedException(disk.path(SegmentFiles.name(sequence)), 0, Lsn.NONE, "the file does not start with a valid header for this segment");
                }
                SegmentFiles.zero(file, (int) file.size(), header.capacity());
                file.force();
            }
        }
    }

    /** Returns the segments to delete, newest first. The log keeps only the contiguous run of valid segments that starts where {@code from} is or will be stored. */
    private static List<Long> left(LogDisk disk, List<Long> sequences, Lsn from) throws IOException {
        var run = new ArrayList<Long>();
        for (long sequence : sequences) {
            SegmentHeader header = header(disk, sequence);
            if (header == null) continue;
            if (header.beginsAtOrBefore(from.value())) run.clear();
            else if (run.isEmpty() || run.getLast() + 1 != sequence) continue; // Follows a gap: this segment and a missing predecessor were created during the copy.
            run.add(sequence);
        }
        var left = new ArrayList<>(sequences);
        left.removeAll(run);
        return left.reversed();
    }

    private static @Nullable SegmentHeader header(LogDisk disk, long sequence) throws IOException {
        try (LogDisk.File file = disk.open(SegmentFiles.name(sequence))) {
            SegmentHeader header = SegmentHeader.read(file);
            return header != null && header.sequence() == sequence && header.capacity() == file.size() ? header : null;
        }
    }
}
