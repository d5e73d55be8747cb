package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Recovers the log files after a restart, so that appends can continue.
 *
 * <p>Recovery reads all frames in order. The log ends at the first frame that is missing or fails
 * its CRC. Every frame records the durable LSN at the time it was created. The highest such LSN in
 * any frame, including frames after the invalid one, decides what that means:
 *
 * <ul>
 *   <li>If the missing entry was durable, the log is <b>corrupt</b>. Recovery reports this and
 *       never truncates it away.
 *   <li>Otherwise, the entry was never acknowledged, and this is a <b>torn tail</b>. The log is
 *       truncated at the start of that entry, and the rest is zeroed and fsynced before any append.
 *       Without that, stale frames could become reachable again when new frames of the same length
 *       are written before them.
 * </ul>
 *
 * Corruption in segments that are no longer needed is not fatal: the log then starts after them.
 * Recovery makes one pass over the whole log and verifies every CRC.
 */
final class LogRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
    private static final int REWRITE_CHUNK_BYTES = 1 << 20;

    private final LogDisk disk;
    private final SegmentFiles files;
    private final List<Segment> segments = new ArrayList<>();
    private final EpochTable epochs = new EpochTable();
    private final Lsn needed;
    // The last entry that must exist if a frame records it as durable.
    private final long requiredUpTo;

    private long recordedDurable;
    private long lsn = 1; // The entry expected next, or in progress.
    private int index; // The index of its next frame.
    private long epoch;
    // The entry whose last frame has not been read yet.
    private FrameHeader.@Nullable EntryHeader openEntry;
    private long openBytes;
    // The start of the open entry, or -1 if that segment was trimmed.
    private int startSegment = -1;
    private int startOffset;

    private LogRecovery(LogDisk disk, SegmentFiles files, long requiredUpTo, Lsn needed) {
        this.needed = needed;
        this.disk = disk;
        this.files = files;
        this.requiredUpTo = requiredUpTo;
    }

    /**
     * @param needed the first entry that must be intact. Earlier entries may be corrupt.
     */
    static RecoveredLog run(LogDisk disk, SegmentFiles files, Lsn needed) throws IOException {
        return new LogRecovery(disk, files, Long.MAX_VALUE, needed).recover();
    }

    /**
     * @param completeUpTo the last entry that the copy must contain. Later frames may be missing
     *     even if they were durable.
     */
    static RecoveredLog ofCopy(LogDisk disk, SegmentFiles files, Lsn completeUpTo)
            throws IOException {
        return new LogRecovery(disk, files, completeUpTo.value(), Lsn.NONE.next()).recover();
    }

    private RecoveredLog recover() throws IOException {
        List<Long> sequences = TruncationIntent.finish(disk, files.recover());
        disk.syncDirectory(); // After a process crash, a visible file name may not be durable yet.
        for (long sequence : sequences) segments.add(openSegment(sequence));
        if (segments.isEmpty()) return new RecoveredLog(segments, epochs, 0, 0);
        SegmentHeader first = segments.getFirst().header;
        lsn = first.firstLsn();
        index = first.firstIndex();
        epoch = first.epochBefore();
        if (epoch > 0) epochs.add(epoch, lsn - 1);
        int end = readFrames();
        boolean hasFramesAfterEnd = scanPastEnd(end);
        if (lsn <= Math.min(recordedDurable, requiredUpTo) || (index > 0 && startSegment < 0)) {
            Segment segment = segments.get(end);
            var corruption =
                    new LogCorruptedException(
                            disk.path(segment.header.fileName()),
                            segment.end(),
                            new Lsn(lsn),
                            "missing or invalid frame " + index + " of a durable entry");
            if (end + 1 == segments.size()
                    || segments.get(end + 1).header.firstWholeLsn() > needed.value()) {
                throw corruption;
            }
            LOG.atWarn()
                    .setCause(corruption)
                    .addKeyValue("needed_from", needed)
                    .log("dropped corrupt log segments that are covered by a checkpoint");
            return recoverAfter(end);
        }
        truncateTail(end, hasFramesAfterEnd);
        epochs.trim(first.firstWholeLsn());
        // The files of a copy may never have been fsynced.
        if (requiredUpTo < Long.MAX_VALUE) recordedDurable = 0;
        syncUnconfirmedTail();
        return new RecoveredLog(segments, epochs, lsn - 1, recordedDurable);
    }

    /**
     * Drops the segments up to the corrupt one and recovers again. Deletes the oldest first, so
     * that a crash leaves no gap.
     */
    private RecoveredLog recoverAfter(int corruptSegment) throws IOException {
        for (Segment kept : segments.subList(corruptSegment + 1, segments.size())) {
            Objects.requireNonNull(kept.file).close();
        }
        for (Segment dropped : segments.subList(0, corruptSegment + 1)) files.remove(dropped);
        return new LogRecovery(disk, files, requiredUpTo, needed).recover();
    }

    private Segment openSegment(long sequence) throws IOException {
        String name = SegmentFiles.name(sequence);
        Lsn unknown = Lsn.NONE;
        if (!segments.isEmpty() && segments.getLast().header.sequence() + 1 != sequence) {
            String missing = SegmentFiles.name(segments.getLast().header.sequence() + 1);
            throw new LogCorruptedException(
                    disk.path(missing), 0, unknown, "the segment file is missing");
        }
        LogDisk.File file = disk.open(name);
        SegmentHeader header = SegmentHeader.read(file);
        if (header == null || header.sequence() != sequence) {
            file.close();
            throw new LogCorruptedException(
                    disk.path(name), 0, unknown, "unreadable segment header");
        }
        long size = file.size();
        if (size != header.capacity()) {
            file.close();
            throw new LogCorruptedException(
                    disk.path(name),
                    size,
                    unknown,
                    "truncated segment file (expected " + header.capacity() + " bytes)");
        }
        var segment = new Segment(header);
        segment.file = file;
        recordedDurable = Math.max(recordedDurable, header.durable());
        return segment;
    }

    /**
     * Reads frames until one is missing or invalid. Returns the index of the segment in which the
     * log ends. That segment's end offset is the end of the log.
     */
    private int readFrames() throws IOException {
        FrameWindow window = null;
        for (int segmentIndex = 0; ; segmentIndex++) {
            Segment segment = segments.get(segmentIndex);
            window = new FrameWindow(source(segment), segment.header.id(), window);
            for (FrameHeader frame = window.frameAt(segment.end());
                    frame != null && isExpected(frame);
                    frame = window.frameAt(segment.end())) {
                accept(frame, segmentIndex, segment);
            }
            segment.writtenUpTo(segment.end());
            if (segmentIndex + 1 == segments.size()) return segmentIndex;
            SegmentHeader next = segments.get(segmentIndex + 1).header;
            if (next.firstLsn() != lsn || next.firstIndex() != index) return segmentIndex;
        }
    }

    private boolean isExpected(FrameHeader frame) {
        FrameHeader.EntryHeader entry = frame.entry();
        if (frame.isMarker()) return openEntry == null && index == 0 && entry.lsn() == lsn - 1;
        if (entry.lsn() != lsn || frame.index() != index || entry.epoch() < epoch) return false;
        if (index == 0) return frame.last() == (frame.payloadBytes() == entry.payloadBytes());
        if (openEntry == null) return true; // The rest of an entry whose start was trimmed.
        return entry.equals(openEntry)
                && frame.last() == (openBytes + frame.payloadBytes() == entry.payloadBytes());
    }

    private void accept(FrameHeader frame, int segmentIndex, Segment segment) {
        recordedDurable = Math.max(recordedDurable, frame.durable());
        int offset = segment.end();
        segment.add(frame);
        if (frame.isMarker()) return;
        FrameHeader.EntryHeader entry = frame.entry();
        if (index == 0) {
            startSegment = segmentIndex;
            startOffset = offset;
            openBytes = 0;
        }
        if (frame.last()) {
            openEntry = null;
            epoch = entry.epoch();
            epochs.add(epoch, lsn);
            lsn++;
            index = 0;
        } else {
            if (index == 0) openEntry = entry;
            openBytes += frame.payloadBytes();
            index++;
        }
    }

    /**
     * Scans past the end of the log for frame headers and records their durable LSNs. Returns
     * whether it found any.
     */
    private boolean scanPastEnd(int segmentIndex) throws IOException {
        boolean any = false;
        for (int i = segmentIndex; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            var window = new FrameWindow(source(segment), segment.header.id(), null);
            for (int offset = segment.end();
                    offset + FrameHeader.HEADER_BYTES <= segment.header.capacity();
                    offset += 8) {
                FrameHeader frame = window.headerAt(offset);
                if (frame == null) continue;
                any = true;
                recordedDurable = Math.max(recordedDurable, frame.durable());
            }
        }
        return any;
    }

    /** Truncates the log at its end, or at the start of an incomplete last entry. */
    private void truncateTail(int end, boolean hasFramesAfterEnd) throws IOException {
        int segmentIndex = index > 0 ? startSegment : end;
        Segment segment = segments.get(segmentIndex);
        int offset = index > 0 ? startOffset : segment.end();
        for (int last = segments.size() - 1; last > segmentIndex; last--) {
            files.remove(segments.remove(last));
        }
        if (index > 0 || hasFramesAfterEnd) {
            SegmentFiles.zero(
                    Objects.requireNonNull(segment.file), offset, segment.header.capacity());
        }
        segment.truncate(offset);
        index = 0;
    }

    /**
     * Fsyncs the truncation and the recovered entries, which may exist only in the page cache after
     * a process crash. Data that is not recorded as durable is rewritten first. After a failed
     * fsync, the kernel marks the pages clean, so another fsync would succeed without writing them.
     */
    private void syncUnconfirmedTail() throws IOException {
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            LogDisk.File file = Objects.requireNonNull(segment.file);
            boolean containsDurableLsn = segment.header.firstLsn() <= recordedDurable;
            // The files of a copy were just written, so they need no rewrite.
            if (requiredUpTo == Long.MAX_VALUE) {
                rewrite(
                        file,
                        containsDurableLsn ? segment.offsetBefore(recordedDurable) : 0,
                        segment.end());
            }
            file.sync();
            if (containsDurableLsn) return;
        }
    }

    private static void rewrite(LogDisk.File file, int from, int to) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(Math.min(REWRITE_CHUNK_BYTES, to - from));
        for (int position = from; position < to; position += bytes.capacity()) {
            file.read(bytes.clear().limit(Math.min(bytes.capacity(), to - position)), position);
            file.write(bytes.flip(), position);
        }
    }

    private static FrameWindow.Source source(Segment segment) {
        LogDisk.File file = Objects.requireNonNull(segment.file);
        return (offset, into) -> file.read(into, offset);
    }
}
