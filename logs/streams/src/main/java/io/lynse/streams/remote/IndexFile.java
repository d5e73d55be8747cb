package io.lynse.streams.remote;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.model.Checksums;
import io.lynse.query.source.EscapeMarker;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout;
import io.lynse.streams.segment.ChunkLayout.ChunkPart;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.HeapSegmentInput;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;

/**
 * A file with copies of those parts of a remote segment that rule out chunks. Numbers are
 * little-endian, and {@code crc} is the CRC32C of the header. Thread-safe.
 *
 * <pre>
 * file   = header { copy } [ labels ]            one copy for each chunk
 * header = identity:i64 hasEscapes:u8 tail { copyBytes:u32 escapes:u32 } crc:u32
 * copy   = directory { part }
 * </pre>
 *
 * <ul>
 *   <li>{@code identity} is a hash of this format's version, and of the object's key and
 *       description. A file with another identity is treated as corrupt, and is rebuilt.
 *   <li>{@code tail} is {@link SegmentIndex#encodeTail}.
 *   <li>{@code escapes} has a bit for each {@link EscapeMarker} of the chunk, if {@code
 *       hasEscapes}.
 *   <li>The parts are those that are {@link ChunkPart#indexed}, in the order of the chunk. They and
 *       the directory keep their checksums, which each read verifies.
 * </ul>
 *
 * The header is written last. The file needs no fsync, because a crash leaves only bytes that fail
 * their checksums.
 */
final class IndexFile {
    /** Increase this if the format or the choice of parts changes. */
    private static final int VERSION = 1;

    private static final int TAIL_OFFSET = Long.BYTES + 1;

    private final SegmentInput input;
    private final long[] positions;
    private final boolean hasEscapes;

    private IndexFile(SegmentInput input, long[] positions, boolean hasEscapes) {
        this.input = input;
        this.positions = positions;
        this.hasEscapes = hasEscapes;
    }

    static String nameOf(SegmentObject object) {
        return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashCharsToLong(object.key()))
                + ".index";
    }

    private static long identity(SegmentObject object) {
        SegmentDescription segment = object.description();
        HashStream64 hash = Hashing.xxh3_64().hashStream().putInt(VERSION).putString(object.key());
        hash.putLong(segment.bytes()).putInt(segment.crc32()).putLong(segment.eventHash());
        for (EscapeMarker marker : EscapeMarker.values()) hash.putString(marker.text());
        return hash.getAsLong();
    }

    private static int headerBytes(SegmentDescription segment) {
        return TAIL_OFFSET
                + SegmentIndex.tailBytes(segment)
                + 2 * Integer.BYTES * segment.chunks()
                + Integer.BYTES;
    }

    /** Returns the length of the file that {@link #write} produces. Reads the directories. */
    static long length(SegmentObject object, SegmentIndex index, SegmentInput segment) {
        long bytes = (long) headerBytes(object.description()) + index.labels().bytes();
        for (int chunk = 0; chunk < index.chunkCount(); chunk++) {
            ChunkLayout layout = index.layout(chunk, segment);
            bytes += index.directory(chunk).bytes() + copiedBytes(layout, layout.parts().size());
        }
        return bytes;
    }

    /** Returns the length of the copies of the parts before a position in the layout. */
    private static long copiedBytes(ChunkLayout layout, int end) {
        long bytes = 0;
        for (int i = 0; i < end; i++) {
            ChunkPart part = layout.parts().get(i);
            if (part.indexed()) bytes += part.range().bytes();
        }
        return bytes;
    }

    /**
     * Verifies and copies the parts.
     *
     * @param findsEscapes whether the input has all bytes of the segment
     */
    static void write(
            SegmentObject object,
            SegmentIndex index,
            SegmentInput segment,
            boolean findsEscapes,
            FileChannel out)
            throws IOException {
        ByteBuffer header =
                ByteBuffer.allocate(headerBytes(object.description()))
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(identity(object))
                        .put((byte) (findsEscapes ? 1 : 0))
                        .put(index.encodeTail());
        out.position(header.capacity());
        for (int chunk = 0; chunk < index.chunkCount(); chunk++) {
            long start = out.position();
            byte[] directory = ChunkLayout.readFrame(segment, index.directory(chunk));
            SegmentDownloads.write(out, ByteBuffer.wrap(directory));
            for (ChunkPart part : index.layout(chunk, segment).parts())
                if (part.indexed())
                    SegmentDownloads.write(out, ByteBuffer.wrap(part.read(segment)));
            header.putInt(Math.toIntExact(out.position() - start));
            header.putInt(findsEscapes ? toBits(index.findEscapes(chunk, segment)) : 0);
        }
        if (index.labels().bytes() > 0)
            SegmentDownloads.write(
                    out, ByteBuffer.wrap(ChunkLayout.readFrame(segment, index.labels())));
        header.putInt(Checksums.crc32c(header.array(), 0, header.position()));
        SegmentDownloads.write(out.position(0), header.flip());
    }

    @SuppressWarnings("EnumOrdinal") // the identity covers the order of the markers
    private static int toBits(Set<EscapeMarker> markers) {
        return markers.stream().mapToInt(marker -> 1 << marker.ordinal()).sum();
    }

    private static Set<EscapeMarker> toMarkers(int bits) {
        var markers = EnumSet.allOf(EscapeMarker.class);
        markers.removeIf(marker -> (bits & toBits(Set.of(marker))) == 0);
        return markers;
    }

    /** Reads the segment's chunk index from the header. */
    static SegmentIndex readSegmentIndex(SegmentObject object, SegmentInput input)
            throws IOException {
        SegmentDescription segment = object.description();
        var tail = new byte[SegmentIndex.tailBytes(segment)];
        readHeader(object, input).get(TAIL_OFFSET, tail);
        return SegmentIndex.read(
                new HeapSegmentInput(
                        input.name(), segment.bytes(), segment.bytes() - tail.length, tail),
                segment);
    }

    /** Reads the header, and records the escape markers of the chunks in the index. */
    static IndexFile open(SegmentObject object, SegmentIndex index, SegmentInput input)
            throws IOException {
        ByteBuffer header = readHeader(object, input);
        boolean hasEscapes = header.get(Long.BYTES) != 0;
        header.position(TAIL_OFFSET + SegmentIndex.tailBytes(object.description()));
        var positions = new long[index.chunkCount() + 1];
        positions[0] = header.capacity();
        for (int chunk = 0; chunk < index.chunkCount(); chunk++) {
            positions[chunk + 1] = positions[chunk] + header.getInt();
            int escapes = header.getInt();
            if (hasEscapes) index.setEscapes(chunk, toMarkers(escapes));
        }
        return new IndexFile(input, positions, hasEscapes);
    }

    private static ByteBuffer readHeader(SegmentObject object, SegmentInput input)
            throws IOException {
        var bytes = new byte[headerBytes(object.description())];
        readVerified(input, 0, bytes, bytes.length);
        ByteBuffer header = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        if (header.getLong(0) != identity(object))
            throw new CorruptSegmentException(input.name(), "it has another version or segment");
        return header;
    }

    boolean hasEscapes() {
        return hasEscapes;
    }

    void readLabels(byte[] into) throws IOException {
        readVerified(input, positions[positions.length - 1], into, into.length);
    }

    void readDirectory(int chunk, byte[] into, int length) throws IOException {
        readVerified(input, positions[chunk], into, length);
    }

    /**
     * Reads a frame, or a page of a filter.
     *
     * @param part the position in the layout of the indexed part that contains the range
     */
    void readPart(int chunk, ChunkLayout layout, int part, ByteRange wanted, byte[] into)
            throws IOException {
        long partsStart = positions[chunk + 1] - copiedBytes(layout, layout.parts().size());
        long inPart = wanted.offset() - layout.parts().get(part).range().offset();
        readVerified(input, partsStart + copiedBytes(layout, part) + inPart, into, wanted.bytes());
    }

    private static void readVerified(SegmentInput input, long position, byte[] into, int length)
            throws IOException {
        input.read(position, into, length);
        if (!ChunkLayout.endsWithChecksum(into, 0, length))
            throw new CorruptSegmentException(
                    input.name(), "checksum mismatch at offset " + position);
    }

    boolean isReadFrom(SegmentInput other) {
        return input.equals(other);
    }
}
