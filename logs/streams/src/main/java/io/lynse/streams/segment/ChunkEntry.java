package io.lynse.streams.segment;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;

/**
 * One entry of a segment's chunk index. It has no file offset, so it stays valid when a merge
 * copies the chunk.
 *
 * @param bytes the length of the chunk
 * @param directoryBytes the length of the directory, which is the chunk's last frame
 * @param crc32c the checksum of the whole chunk, which a merge verifies
 * @param inputBytes the size of the events as {@link ChunkEncoder} counts it for its limit
 */
record ChunkEntry(
        int bytes,
        int directoryBytes,
        int crc32c,
        int events,
        long rawBytes,
        long inputBytes,
        long minTimeNanos,
        long maxTimeNanos,
        long firstSequence,
        long lastSequence,
        long eventHash) {

    void writeTo(ByteSink out) {
        out.writeVarint(bytes);
        out.writeVarint(directoryBytes);
        out.writeInt(crc32c);
        out.writeVarint(events);
        out.writeVarint(rawBytes);
        out.writeVarint(inputBytes);
        out.writeLong(minTimeNanos);
        out.writeLong(maxTimeNanos);
        out.writeVarint(firstSequence);
        out.writeVarint(lastSequence);
        out.writeLong(eventHash);
    }

    static ChunkEntry readFrom(ByteCursor in) {
        return new ChunkEntry(
                in.readVarint(),
                in.readVarint(),
                in.readInt(),
                in.readVarint(),
                in.readVarlong(),
                in.readVarlong(),
                in.readLong(),
                in.readLong(),
                in.readVarlong(),
                in.readVarlong(),
                in.readLong());
    }
}
