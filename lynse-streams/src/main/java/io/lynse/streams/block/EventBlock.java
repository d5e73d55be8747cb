package io.lynse.streams.block;

import io.lynse.query.source.BatchChunk;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive events of one stream that expire together. All members of a group have the same
 * blocks, but divide them into different segments. Immutable.
 *
 * @param firstSequence the sequence number of the first event, which identifies the block
 * @param lastArrivalMillis the latest arrival time of any of its events
 * @param sealed whether later events go to another block
 * @param segments in the order of their sequence numbers
 * @param buffer the events after those of the segments
 */
public record EventBlock(
        String stream,
        long firstSequence,
        long firstArrivalMillis,
        long lastArrivalMillis,
        long rawBytes,
        boolean sealed,
        List<StoredSegment> segments,
        EventBuffer buffer) {

    static EventBlock empty(String stream, long firstSequence, long arrivalMillis) {
        return new EventBlock(
                stream,
                firstSequence,
                arrivalMillis,
                arrivalMillis,
                0,
                false,
                List.of(),
                EventBuffer.EMPTY);
    }

    static EventBlock open(
            String stream, StreamManifest.ListedBlock listed, StreamDirectory directory) {
        List<StoredSegment> segments =
                listed.segments().stream().map(each -> new StoredSegment(directory, each)).toList();
        segments.forEach(StoredSegment::checkLength);
        long rawBytes = segments.stream().mapToLong(each -> each.description().rawBytes()).sum();
        return new EventBlock(
                stream,
                listed.firstSequence(),
                listed.firstArrivalMillis(),
                listed.lastArrivalMillis(),
                rawBytes,
                listed.sealed(),
                segments,
                EventBuffer.EMPTY);
    }

    /** Adds a batch, and seals the block if it then has {@code rawBytesMax} bytes. */
    EventBlock append(BatchChunk.Numbered batch, long arrivalMillis, long rawBytesMax) {
        long bytes = rawBytes + batch.batch().rawBytes();
        return new EventBlock(
                stream,
                firstSequence,
                firstArrivalMillis,
                Math.max(lastArrivalMillis, arrivalMillis),
                bytes,
                bytes >= rawBytesMax,
                segments,
                buffer.with(batch));
    }

    EventBlock seal() {
        return new EventBlock(
                stream,
                firstSequence,
                firstArrivalMillis,
                lastArrivalMillis,
                rawBytes,
                true,
                segments,
                buffer);
    }

    /** Replaces the oldest buffered events by the segment that contains them. */
    public EventBlock withFlushed(StoredSegment segment) {
        var all = new ArrayList<>(segments);
        all.add(segment);
        return with(all, buffer.after(segment.description().lastSequence()));
    }

    /** Replaces adjacent segments by the segment that contains their events. */
    EventBlock withMerged(List<StoredSegment> inputs, StoredSegment merged) {
        var all = new ArrayList<>(segments);
        all.set(all.indexOf(inputs.getFirst()), merged);
        all.removeAll(inputs);
        return with(all, buffer);
    }

    private EventBlock with(List<StoredSegment> newSegments, EventBuffer newBuffer) {
        return new EventBlock(
                stream,
                firstSequence,
                firstArrivalMillis,
                lastArrivalMillis,
                rawBytes,
                sealed,
                List.copyOf(newSegments),
                newBuffer);
    }

    /** Returns the manifest's form of a block that has no buffered events. */
    public StreamManifest.ListedBlock listed() {
        if (!buffer.isEmpty()) throw new IllegalStateException("the block is not flushed");
        return new StreamManifest.ListedBlock(
                firstSequence,
                firstArrivalMillis,
                lastArrivalMillis,
                sealed,
                segments.stream().map(StoredSegment::listed).toList());
    }

    /** Returns why one of the segments is corrupt, or null. */
    public @Nullable String corruption() {
        for (StoredSegment segment : segments) {
            String reason = segment.corruption();
            if (reason != null) return reason;
        }
        return null;
    }
}
