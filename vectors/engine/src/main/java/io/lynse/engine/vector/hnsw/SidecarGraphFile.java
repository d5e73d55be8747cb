package io.lynse.engine.vector.hnsw;

import io.lynse.engine.vector.SinglePassInput;
import io.lynse.engine.vector.graph.GraphImage;
import io.lynse.engine.vector.graph.GraphLayout;
import io.lynse.engine.vector.hnsw.codec.Duplicates;
import io.lynse.files.MappingBudget;
import io.lynse.files.MappingUsage.Purpose;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.store.BufferedChecksumIndexInput;
import org.apache.lucene.store.ChecksumIndexInput;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.util.IOConsumer;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOUtils;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * The file of a {@link SegmentGraph}. It belongs to no commit, and is written again if it is
 * missing, corrupt, of another version or of another segment.
 *
 * <pre>
 * SEGMENT.DIGEST.graph
 *   {@link GraphImage}
 *   int32    each document with a vector, or nothing if all have one
 *   int32    each row's representative, or nothing if all rows are linked
 *   32 bytes the SHA-256 of the version, the byte order, the segment id and the definition
 *   int64    the CRC-32 of all earlier bytes, little-endian
 * </pre>
 */
final class SidecarGraphFile {
    private static final int NAME_DIGEST_BYTES = 8;
    private static final int TRAILER_BYTES = 32 + Long.BYTES;
    private static final int STEP_BYTES = 1 << 20;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

    record Contents(GraphImage image, VectorDocs docs, Duplicates duplicates) {}

    /** Writes everything before the trailer. */
    interface Writer {
        void writeTo(GraphImage.Output out) throws IOException;
    }

    private final SidecarDirectory directory;
    private final byte[] digest;
    private final String name;

    SidecarGraphFile(
            SegmentSidecars sidecars, GraphDefinition definition, GraphLayout.Content content) {
        directory = sidecars.directory();
        SegmentInfo segment = sidecars.segment();
        digest =
                sha256(
                        String.join(
                                "/",
                                Integer.toString(GraphImage.VERSION),
                                ByteOrder.nativeOrder().toString(),
                                HexFormat.of().formatHex(segment.getId()),
                                content.name(),
                                definition.text()));
        name =
                segment.name
                        + "."
                        + HexFormat.of().formatHex(digest, 0, NAME_DIGEST_BYTES)
                        + SidecarDirectory.GRAPH_SUFFIX;
    }

    String name() {
        return name;
    }

    /** Returns the values that follow the image. */
    static int[] encodeRows(VectorDocs docs, int[] representatives) {
        boolean allLinked =
                IntStream.range(0, representatives.length)
                        .allMatch(row -> representatives[row] == row);
        return IntStream.concat(
                        IntStream.of(docs.encode()),
                        allLinked ? IntStream.empty() : IntStream.of(representatives))
                .toArray();
    }

    /**
     * @param bytes the verified contents, without the trailer
     */
    static Contents decode(GraphImage image, MemorySegment bytes, int segmentRows) {
        int rows = image.layout().rows();
        MemorySegment rest = bytes.asSlice(image.layout().bytes());
        long docBytes = rows == segmentRows ? 0 : (long) rows * Integer.BYTES;
        VectorDocs docs =
                rows == segmentRows
                        ? VectorDocs.all(rows)
                        : VectorDocs.of(rest.asSlice(0, docBytes).toArray(INT), segmentRows);
        int[] representatives = rest.asSlice(docBytes).toArray(INT);
        return new Contents(
                image,
                docs,
                representatives.length == 0
                        ? Duplicates.none(rows)
                        : Duplicates.from(representatives));
    }

    /**
     * Replaces the file. After a failure, there is none.
     *
     * @param bytes the size without the trailer
     */
    void write(long bytes, Writer writer) throws IOException {
        delete();
        boolean complete = false;
        try (Arena arena = Arena.ofShared();
                FileChannel channel =
                        FileChannel.open(
                                path(),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE)) {
            var out = new ChannelOutput(channel, arena);
            out.write(bytes, MemorySegment.ofArray(digest));
            writer.writeTo(out);
            try (ChecksumIndexInput in = openCached()) {
                in.seek(in.length());
                byte[] checksum =
                        ByteBuffer.allocate(Long.BYTES)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .putLong(in.getChecksum())
                                .array();
                out.write(in.length(), MemorySegment.ofArray(checksum));
            }
            channel.force(false);
            complete = true;
        } finally {
            if (!complete) delete();
        }
    }

    /** Reads the file into the page cache, and throws unless it is intact. */
    void verify(IORunnable checkAborted) throws IOException {
        verify(openCached(), _ -> checkAborted.run());
    }

    /** Like {@link #verify(IORunnable)}, but evicts nothing from the page cache. */
    void scrub(IOConsumer<Long> beforeBytes) throws IOException {
        verify(SinglePassInput.open(directory, name), beforeBytes);
    }

    /** Maps everything before the trailer. */
    MemorySegment map(Arena arena) throws IOException {
        MappingBudget.ofThisProcess().reserve(Purpose.LARGE_FILE);
        try (FileChannel channel = FileChannel.open(path())) {
            return channel.map(
                    FileChannel.MapMode.READ_ONLY, 0, channel.size() - TRAILER_BYTES, arena);
        }
    }

    /** Ignores failures, because a derived file must not fail the index. */
    void delete() {
        IOUtils.deleteFilesIgnoringExceptions(path());
    }

    private void verify(ChecksumIndexInput in, IOConsumer<Long> beforeBytes) throws IOException {
        try (in) {
            long end = in.length() - TRAILER_BYTES;
            while (in.getFilePointer() < end) {
                long step = Math.min(STEP_BYTES, end - in.getFilePointer());
                beforeBytes.accept(step);
                in.seek(in.getFilePointer() + step); // Seeking checksums the skipped bytes.
            }
            var stored = new byte[digest.length];
            in.readBytes(stored, 0, stored.length);
            if (in.getChecksum() != in.readLong() || !Arrays.equals(stored, digest))
                throw new CorruptIndexException("the checksum or the digest is wrong", in);
        } catch (InternalError unreadable) {
            throw new CorruptIndexException("cannot read the mapped file", name, unreadable);
        }
    }

    private ChecksumIndexInput openCached() throws IOException {
        return new BufferedChecksumIndexInput(directory.openInput(name, IOContext.READONCE));
    }

    private Path path() {
        return directory.path().resolve(name);
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256")
                    .digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    /** A write to a mapping would report a full disk only by a signal, so this uses the channel. */
    private record ChannelOutput(FileChannel channel, Arena arena) implements GraphImage.Output {
        private static final int WRITE_BYTES = 256 << 10;

        @Override
        public void write(long offset, MemorySegment bytes) throws IOException {
            for (long at = 0; at < bytes.byteSize(); ) {
                MemorySegment part =
                        bytes.asSlice(at, Math.min(WRITE_BYTES, bytes.byteSize() - at));
                at +=
                        channel.write(
                                part.isNative()
                                        ? part.asByteBuffer()
                                        : ByteBuffer.wrap(part.toArray(ValueLayout.JAVA_BYTE)),
                                offset + at);
            }
        }

        @Override
        public MemorySegment contents() throws IOException {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
        }
    }
}
