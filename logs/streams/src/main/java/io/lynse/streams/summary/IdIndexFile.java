package io.lynse.streams.summary;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.LocalSegmentInput;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentFile;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * The id index of one local segment. The file has the pages of a {@link SummaryObject}:
 *
 * <pre>
 * file    = "LYNSESUM" { page of the id index } trailer
 * trailer = pages:u32 pageBytes:u32 checksum:u32           little-endian
 * </pre>
 *
 * The key in each checksum identifies the segment's content, so the index of another segment counts
 * as corrupt. The file is not fsynced, because a torn file fails a checksum too. Thread-safe.
 */
public final class IdIndexFile implements AutoCloseable {
    private static final int TRAILER_BYTES = 3 * Integer.BYTES;

    private static final MemoryAccount HEAP =
            MemoryPool.ofThisProcess().shared(MemoryUse.LOG_MEMTABLES);

    private final LocalSegmentInput input;
    private final SummaryObject pages;

    private IdIndexFile(LocalSegmentInput input, SummaryObject pages) {
        this.input = input;
        this.pages = pages;
    }

    private static String keyOf(SegmentDescription segment) {
        return segment.crc32() + "/" + segment.eventHash() + "/" + segment.chunks();
    }

    /** Writes or replaces the index of a segment. A reader never sees a part of the file. */
    public static void write(SegmentFile segment, Path path) throws IOException {
        Path scratch = path.resolveSibling(path.getFileName() + "-keys");
        Path unfinished = path.resolveSibling(path.getFileName() + "-new");
        var writer = new IdIndexWriter(scratch, HEAP);
        try {
            Files.deleteIfExists(scratch);
            writer.add(segment);
            try (var stream = new BufferedOutputStream(Files.newOutputStream(unfinished))) {
                var out = new SummaryOutput(keyOf(segment.description()), stream);
                writer.finish(out);
                SummaryObject.Section index = out.object().sections().getFirst();
                var trailer = new ByteSink();
                trailer.writeInt(index.pages());
                trailer.writeInt(index.pageBytes());
                // Only the pages are read, so the section of the trailer does not matter.
                out.write(SummarySection.IDS, trailer);
            }
            Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            writer.close();
            Files.deleteIfExists(scratch);
            Files.deleteIfExists(unfinished);
        }
    }

    /**
     * Opens an index, and reads its trailer.
     *
     * @throws CorruptSegmentException if the file is missing, corrupt, or of another segment
     */
    public static IdIndexFile open(Path path, SegmentDescription segment) throws IOException {
        var input = new LocalSegmentInput(path);
        try {
            long length = input.length();
            if (length < TRAILER_BYTES)
                throw new CorruptSegmentException(input.name(), "it has no trailer");
            String key = keyOf(segment);
            long end = length - TRAILER_BYTES;
            ByteCursor trailer =
                    new SummaryObject(key, length, 0, List.of())
                            .read(input, new ByteRange(end, TRAILER_BYTES));
            int pages = trailer.readInt();
            int pageBytes = trailer.readInt();
            var index =
                    new SummaryObject.Section(
                            SummarySection.IDS.tag,
                            end - (long) pages * pageBytes,
                            pages,
                            pageBytes);
            return new IdIndexFile(input, new SummaryObject(key, length, 0, List.of(index)));
        } catch (IOException | RuntimeException failure) {
            input.close();
            throw failure;
        }
    }

    /**
     * Returns the numbers of at least the chunks with a matching event.
     *
     * @throws CorruptSegmentException if a page is corrupt
     * @throws java.io.UncheckedIOException if the file is unreadable or closed
     */
    public BitSet candidates(IdLookup lookup) {
        return Objects.requireNonNull(lookup.candidates(pages, page -> pages.read(input, page)));
    }

    @Override
    public void close() {
        input.close();
    }
}
