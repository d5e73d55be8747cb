package io.lynse.streams.remote;

import io.lynse.model.Checksums;
import io.lynse.query.source.EscapeMarker;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Keeps the {@link EscapeMarker}s of a chunk beside its cached filters. A lookup would otherwise
 * fetch the chunk's text to rule them out. Each chunk has a range beyond the end of its object,
 * with {@link EscapeMarker.Cache#toBits} and its CRC32C, both little-endian.
 */
final class KnownEscapes {
    private static final int BYTES = 2 * Integer.BYTES;

    private KnownEscapes() {}

    private static ByteRange range(RemoteObject object, int chunk) {
        return new ByteRange(object.bytes + (long) BYTES * chunk, BYTES);
    }

    static void load(RemoteObject object, int chunk, EscapeMarker.Cache into) {
        var bytes = new byte[BYTES];
        if (object.cached.read(range(object, chunk), bytes)
                && ChunkLayout.endsWithChecksum(bytes, 0, BYTES))
            into.addBits(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt());
    }

    static void save(RemoteObject object, int chunk, EscapeMarker.Cache escapes) {
        ByteBuffer bytes =
                ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(escapes.toBits());
        bytes.putInt(Checksums.crc32c(bytes.array(), 0, Integer.BYTES));
        ByteRange range = range(object, chunk);
        object.cached.addToIndex(List.of(range), new RangeBuffer(range, bytes.array()));
    }
}
