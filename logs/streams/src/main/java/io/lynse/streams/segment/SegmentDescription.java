package io.lynse.streams.segment;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * What a manifest records about a segment file, so that the file is opened only when it is read.
 * The ranges are inclusive. Without events, each lower bound is Long.MAX_VALUE and each upper bound
 * is Long.MIN_VALUE.
 *
 * @param bytes the length of the file
 * @param crc32 the CRC-32 of the whole file
 * @param rawBytes the total length of the raw lines
 * @param eventHash the sum of the {@link EventHash} of all events
 */
public record SegmentDescription(
        long bytes,
        int crc32,
        int chunks,
        long events,
        long rawBytes,
        long minTimeNanos,
        long maxTimeNanos,
        long firstSequence,
        long lastSequence,
        long eventHash) {

    public static final int ENCODED_BYTES = 72;

    static SegmentDescription of(long bytes, int crc32, List<ChunkEntry> chunks) {
        return new SegmentDescription(
                bytes,
                crc32,
                chunks.size(),
                chunks.stream().mapToLong(ChunkEntry::events).sum(),
                chunks.stream().mapToLong(ChunkEntry::rawBytes).sum(),
                chunks.stream().mapToLong(ChunkEntry::minTimeNanos).min().orElse(Long.MAX_VALUE),
                chunks.stream().mapToLong(ChunkEntry::maxTimeNanos).max().orElse(Long.MIN_VALUE),
                chunks.stream().mapToLong(ChunkEntry::firstSequence).min().orElse(Long.MAX_VALUE),
                chunks.stream().mapToLong(ChunkEntry::lastSequence).max().orElse(Long.MIN_VALUE),
                chunks.stream().mapToLong(ChunkEntry::eventHash).sum());
    }

    /** Writes the components in their order, as 72 bytes. The caller adds a checksum. */
    public void writeTo(DataOutput out) throws IOException {
        out.writeLong(bytes);
        out.writeInt(crc32);
        out.writeInt(chunks);
        out.writeLong(events);
        out.writeLong(rawBytes);
        out.writeLong(minTimeNanos);
        out.writeLong(maxTimeNanos);
        out.writeLong(firstSequence);
        out.writeLong(lastSequence);
        out.writeLong(eventHash);
    }

    public static SegmentDescription readFrom(DataInput in) throws IOException {
        return new SegmentDescription(
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
    }
}
