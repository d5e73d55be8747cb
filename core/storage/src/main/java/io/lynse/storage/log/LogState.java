package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.log.FrameHeader.EntryHeader;
import io.lynse.storage.log.RetentionPolicy.SegmentBytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The in-memory state of the log: its segments, its last and durable LSNs, and the frames not yet
 * written. Performs no I/O. Guarded by the log's lock.
 */
final class LogState {

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /**
     * A longer log waits for a checkpoint, a follower or a pin. Small segments would then only add
     * open files.
     */
    private static final int QUIET_SEGMENTS_MAX = 4;

    final PendingFrames pending;
    final EpochTable epochs;
    private final List<Segment> segments;
    private final SegmentFiles files;
    private final LongSupplier segmentIds;

    private long lastLsn;
    private long durable;
    private long recordedDurable; // The durable LSN recorded in the newest frame.
    // The LSN of every truncation since startup. Truncations are rare.
    private final List<Long> truncations = new ArrayList<>();

    /**
     * @param recovered the result of recovery. All of its entries are durable.
     * @param segmentIds a source of random segment ids
     */
    LogState(
            RecoveredLog recovered,
            LogSettings settings,
            SegmentFiles files,
            LongSupplier segmentIds) {
        this.segments = recovered.segments();
        this.epochs = recovered.epochs();
        this.files = files;
        this.segmentIds = segmentIds;
        pending = new PendingFrames(settings);
        lastLsn = recovered.lastLsn();
        durable = lastLsn;
        recordedDurable = recovered.recordedDurable();
        if (segments.isEmpty()) segments.add(firstSegment(1, lastLsn, 0));
    }

    Segment active() {
        return segments.getLast();
    }

    List<Segment> segments() {
        return List.copyOf(segments);
    }

    long firstLsn() {
        return segments.getFirst().header.firstWholeLsn();
    }

    long lastLsn() {
        return lastLsn;
    }

    long durable() {
        return durable;
    }

    /** Returns the number of truncations, which readers use to detect them. */
    int generation() {
        return truncations.size();
    }

    long lowestTruncationSince(int generation) {
        return truncations.subList(generation, truncations.size()).stream()
                .mapToLong(Long::longValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the highest durable LSN that is recorded in a frame. */
    long recordedDurable() {
        return recordedDurable;
    }

    void advanceDurable(long lsn) {
        assert lsn <= lastLsn : "LSN " + lsn + " is durable, but the log ends at " + lastLsn;
        durable = Math.max(durable, lsn);
    }

    /** Appends a frame of the next entry. The payload is copied. */
    void put(EntryHeader entry, int index, boolean last, ByteBuffer payload) {
        assert entry.lsn() == lastLsn + 1 : "LSN " + entry.lsn() + " follows " + lastLsn;
        rollIfFull(FrameHeader.sizeFor(payload.remaining()), entry.lsn(), index);
        pending.add(active(), entry, index, last, durable, payload);
        recordedDurable = durable;
        if (last) {
            lastLsn = entry.lsn();
            epochs.add(entry.epoch(), entry.lsn());
        }
    }

    /** Appends a marker frame that records the durable LSN. Allowed only between entries. */
    void putMarker() {
        rollIfFull(FrameHeader.HEADER_BYTES, lastLsn + 1, 0);
        pending.add(
                active(),
                new EntryHeader(lastLsn, epochs.last(), FrameHeader.MARKER_TYPE, 0, 0),
                0,
                true,
                durable,
                EMPTY);
        recordedDurable = durable;
    }

    /**
     * Starts a new segment. Allowed only between entries. The marker causes its file to be created.
     */
    void roll() {
        startSegment(nextCapacity(FrameHeader.HEADER_BYTES), lastLsn + 1, 0);
        putMarker();
    }

    /** Returns whether a small segment should replace the newest one of a quiet log. */
    boolean canShrink() {
        return active().header.capacity() > files.smallCapacity()
                && segments.size() < QUIET_SEGMENTS_MAX;
    }

    /** Like {@link #roll}, with a small segment. */
    void shrink() {
        startSegment(files.smallCapacity(), lastLsn + 1, 0);
        putMarker();
    }

    private void rollIfFull(int frameBytes, long nextLsn, int nextIndex) {
        if (!active().hasSpaceFor(frameBytes))
            startSegment(nextCapacity(frameBytes), nextLsn, nextIndex);
    }

    /** Segments grow, unless a small one has lasted through a quiet period. */
    private int nextCapacity(int frameBytes) {
        int capacity = active().header.capacity();
        boolean staysSmall =
                capacity == files.smallCapacity()
                        && active().wasQuiet
                        && segments.size() < QUIET_SEGMENTS_MAX
                        && frameBytes <= capacity - SegmentHeader.BYTES;
        return staysSmall ? capacity : files.capacityAfter(capacity);
    }

    private void startSegment(int capacity, long nextLsn, int nextIndex) {
        segments.add(
                new Segment(
                        new SegmentHeader(
                                capacity,
                                segmentIds.getAsLong(),
                                active().header.sequence() + 1,
                                nextLsn,
                                nextIndex,
                                durable,
                                epochs.last())));
    }

    /**
     * Creates the first segment of a log that continues after entry {@code last}, whose epoch is
     * {@code epoch}.
     */
    Segment firstSegment(long sequence, long last, long epoch) {
        return new Segment(
                new SegmentHeader(
                        files.smallCapacity(),
                        segmentIds.getAsLong(),
                        sequence,
                        last + 1,
                        0,
                        0,
                        last == 0 ? 0 : epoch));
    }

    /** Resets the log to a single empty segment and returns the dropped segments. */
    List<Segment> reset(Segment first, long last, long epoch) {
        List<Segment> dropped = List.copyOf(segments);
        dropped.forEach(Segment::drop);
        segments.clear();
        segments.add(first);
        lastLsn = last;
        durable = last;
        recordedDurable = 0;
        epochs.reset(epoch, last);
        truncations.add(1L);
        return dropped;
    }

    List<SegmentBytes> segmentBytes() {
        return segments.stream()
                .map(segment ->
                        new SegmentBytes(
                                new Lsn(segment.header.firstWholeLsn()), segment.header.capacity()))
                .toList();
    }

    /**
     * Returns the segment prefixes that contain a range of durable entries. The first prefix also
     * includes any earlier entries of its segment.
     *
     * @param from the first entry. If it is {@code upTo + 1}, the range is empty, but one prefix is
     *     still returned so that a log can continue from it.
     * @param last the segment in which the entry after {@code upTo} starts
     */
    List<SegmentPrefix> segmentPrefixes(long from, long upTo, Segment last, int lastOffset) {
        assert upTo <= durable : "a copy would include LSN " + upTo + ", which is not durable";
        // The segment of an existing entry has a file, but the segment of a future entry may not
        // have one yet.
        Segment first = segmentOf(Math.max(firstLsn(), Math.min(from, upTo)));
        var prefixes = new ArrayList<SegmentPrefix>();
        for (Segment segment : segments) {
            long sequence = segment.header.sequence();
            if (sequence < first.header.sequence() || sequence > last.header.sequence()) continue;
            int bytes = segment == last ? Math.min(lastOffset, segment.written()) : segment.end();
            if (segment == first || bytes > SegmentHeader.BYTES) {
                prefixes.add(new SegmentPrefix(segment.header.fileName(), bytes));
            }
        }
        return prefixes;
    }

    /**
     * Returns the first whole entry of the first segment that starts after the given entry, or null
     * if there is no such segment.
     */
    @Nullable Lsn firstLsnInLaterSegment(long lsn) {
        for (Segment segment : segments) {
            if (segment.header.firstLsn() > lsn) return new Lsn(segment.header.firstWholeLsn());
        }
        return null;
    }

    /** Returns the segment in which an entry starts or will start. */
    Segment segmentOf(long lsn) {
        for (Segment segment : segments.reversed()) {
            if (segment.header.beginsAtOrBefore(lsn)) return segment;
        }
        throw new LogTrimmedException(new Lsn(lsn), new Lsn(firstLsn()));
    }

    @Nullable Segment after(Segment segment) {
        long index = segment.header.sequence() - segments.getFirst().header.sequence() + 1;
        return index < segments.size() ? segments.get((int) index) : null;
    }

    /** Removes all segments after the given one and returns them, newest first. */
    List<Segment> dropAfter(Segment segment) {
        var later =
                segments.subList(
                        (int)
                                (segment.header.sequence()
                                        - segments.getFirst().header.sequence()
                                        + 1),
                        segments.size());
        List<Segment> dropped = List.copyOf(later).reversed();
        later.clear();
        dropped.forEach(Segment::drop);
        return dropped;
    }

    /**
     * Removes the frames from the given offset of the last segment on, where entry {@code lsn}
     * starts.
     */
    void truncate(Segment segment, int offset, long lsn) {
        assert lsn <= lastLsn + 1 : "a truncation would extend the log to LSN " + lsn;
        assert pending.bytes() == 0 : "unwritten frames would follow the truncation";
        segment.truncate(offset);
        lastLsn = lsn - 1;
        durable = Math.min(durable, lastLsn);
        recordedDurable = Math.min(recordedDurable, lastLsn);
        epochs.truncate(lsn);
        truncations.add(lsn);
    }

    /**
     * Removes and returns the oldest segment if all its entries are below {@code lsn}, and
     * otherwise returns null. Call on the log thread.
     */
    @Nullable Segment dropFirstBelow(long lsn) {
        // Keep at least one file, or a restart would lose the LSN sequence.
        if (segments.size() < 2 || segments.get(1).file == null) return null;
        SegmentHeader next = segments.get(1).header;
        long last = next.firstIndex() == 0 ? next.firstLsn() - 1 : next.firstLsn();
        if (last >= lsn) return null;
        Segment dropped = segments.removeFirst();
        dropped.drop();
        epochs.trim(firstLsn());
        return dropped;
    }
}
