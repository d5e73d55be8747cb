package io.lynse.engine.inverted.postings;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;

/**
 * An inverted index in a mapped file. The file need not survive a crash: it is verified before its
 * first use in a later process, and can be built again from the rows. All numbers are
 * little-endian.
 *
 * <pre>
 * postings  for each: the row (int), and the value (float) if the stride is 2
 * terms     the bytes of all terms, in order
 * table     an entry of zeros, and for each term: the end of its bytes (long), the end of its
 *           postings (long), and its {@link #valueBound} (float)
 * label     strings that identify the segment and the index: each a length (int) and UTF-16 chars
 * trailer   postings (long), bytes of the terms (long), terms (int), rows (int), stride (int),
 *           version (int), and the CRC-32 of all earlier bytes (int)
 * </pre>
 */
public final class IndexFile extends InvertedIndex implements AutoCloseable {

    /** Covers this layout, and the terms that each {@link PostingsKey} produces. */
    public static final int VERSION = 2;

    static final int TABLE_ENTRY_BYTES = 2 * Long.BYTES + Float.BYTES;

    private static final int TRAILER_BYTES = 2 * Long.BYTES + 5 * Integer.BYTES;
    private static final Cleaner CLEANER = Cleaner.create();
    private static final int READ_BYTES = 64 << 10;
    private static final ValueLayout.OfInt INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    record Trailer(long postings, long termBytes, int terms, int rows, int stride) {

        void write(List<String> label, IndexOutput out) throws IOException {
            for (String text : label) {
                out.writeInt(text.length());
                for (int i = 0; i < text.length(); i++) out.writeShort((short) text.charAt(i));
            }
            out.writeLong(postings);
            out.writeLong(termBytes);
            out.writeInt(terms);
            out.writeInt(rows);
            out.writeInt(stride);
            out.writeInt(VERSION);
            out.writeInt((int) out.getChecksum());
        }
    }

    private final Cleaner.Cleanable mapping;
    private final MemorySegment file;
    private final long termsOffset;
    private final long tableOffset;

    private IndexFile(Arena arena, MemorySegment file, Trailer trailer) {
        super(0, trailer.rows, trailer.terms, trailer.stride);
        mapping = CLEANER.register(this, arena::close);
        this.file = file;
        termsOffset = trailer.postings * trailer.stride * Integer.BYTES;
        tableOffset = termsOffset + trailer.termBytes;
    }

    /**
     * Maps a file that has just been written or {@linkplain #verify verified}. The mapping needs no
     * file descriptor.
     *
     * @throws CorruptIndexException if the file is of another version
     */
    public static IndexFile map(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            ByteBuffer end =
                    readAt(
                            channel,
                            channel.size() - TRAILER_BYTES,
                            ByteBuffer.allocate(TRAILER_BYTES));
            var trailer =
                    new Trailer(
                            end.getLong(), end.getLong(), end.getInt(), end.getInt(), end.getInt());
            if (end.getInt() != VERSION)
                throw new CorruptIndexException("the file is of another version", path.toString());
            Arena arena = Arena.ofShared();
            return new IndexFile(
                    arena,
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena),
                    trailer);
        }
    }

    /**
     * Compares a file with its checksum. It reads the file instead of mapping it, because a disk
     * error inside the JVM's checksum routine would end the process.
     *
     * @param progress receives the size of each read, and may block or throw
     */
    public static void verify(Path path, LongConsumer progress) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            if (channel.size() < TRAILER_BYTES)
                throw new CorruptIndexException("the file is truncated", path.toString());
            long end = channel.size() - Integer.BYTES;
            var checksum = new CRC32();
            ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
            for (long offset = 0; offset < end; offset += READ_BYTES) {
                int length = (int) Math.min(READ_BYTES, end - offset);
                progress.accept(length);
                checksum.update(readAt(channel, offset, buffer.clear().limit(length)));
            }
            if (readAt(channel, end, buffer.clear().limit(Integer.BYTES)).getInt()
                    != (int) checksum.getValue())
                throw new CorruptIndexException("the checksum does not match", path.toString());
        }
    }

    private static ByteBuffer readAt(FileChannel channel, long offset, ByteBuffer buffer)
            throws IOException {
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, offset + buffer.position()) < 0)
                throw new EOFException("the index file is truncated");
        }
        return buffer.flip().order(ByteOrder.LITTLE_ENDIAN);
    }

    public List<String> label() {
        long offset = tableEntry(termCount() + 1);
        byte[] bytes =
                file.asSlice(offset, file.byteSize() - TRAILER_BYTES - offset)
                        .toArray(ValueLayout.JAVA_BYTE);
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        var label = new ArrayList<String>();
        while (in.hasRemaining()) {
            var text = new StringBuilder();
            for (int left = in.getInt(); left > 0; left--) text.append(in.getChar());
            label.add(text.toString());
        }
        return label;
    }

    /**
     * Returns the action of {@link #close}, which does not keep this object reachable. It also runs
     * once the object is unreachable, which frees a deleted file after its last read.
     */
    public Cleaner.Cleanable mapping() {
        return mapping;
    }

    @Override
    public long start(int term) {
        long start = file.get(LONG, tableEntry(term) + Long.BYTES);
        Reference.reachabilityFence(this);
        return start;
    }

    @Override
    public BytesRef term(int term, BytesRefBuilder buffer) {
        long from = file.get(LONG, tableEntry(term));
        long to = file.get(LONG, tableEntry(term + 1));
        Objects.checkFromToIndex(from, to, termBytes());
        int length = (int) (to - from);
        buffer.growNoCopy(length);
        buffer.setLength(length);
        MemorySegment.copy(
                file, ValueLayout.JAVA_BYTE, termsOffset + from, buffer.bytes(), 0, length);
        Reference.reachabilityFence(this);
        return buffer.get();
    }

    @Override
    public float valueBound(int term) {
        int bits = file.get(INT, tableEntry(term + 1) + 2 * Long.BYTES);
        Reference.reachabilityFence(this);
        return Float.intBitsToFloat(bits);
    }

    private long tableEntry(int term) {
        return tableOffset + (long) term * TABLE_ENTRY_BYTES;
    }

    @Override
    long termBytes() {
        return tableOffset - termsOffset;
    }

    @Override
    int postingInt(long offset) {
        int value = file.get(INT, offset * Integer.BYTES);
        Reference.reachabilityFence(this);
        return value;
    }

    @Override
    void read(long position, int count, int[] into) {
        MemorySegment.copy(file, INT, position * stride * Integer.BYTES, into, 0, count * stride);
        Reference.reachabilityFence(this);
    }

    public long fileBytes() {
        return file.byteSize();
    }

    @Override
    public long ramBytesUsed() {
        return 0;
    }

    /** Unmaps the file. No read may use it any more. */
    @Override
    public void close() {
        mapping.clean();
    }
}
