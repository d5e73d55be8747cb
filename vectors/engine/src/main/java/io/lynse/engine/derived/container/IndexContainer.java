package io.lynse.engine.derived.container;

import static io.lynse.engine.derived.container.SectionHeader.BLOCK_BYTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.files.DurableFiles;
import io.lynse.model.Checksums;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.InputStreamDataInput;
import org.apache.lucene.store.OutputStreamDataOutput;
import org.apache.lucene.util.IOConsumer;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Several indexes in one file, with one mapping and no open descriptor. Adding an index appends a
 * section, and touches no other one. The file need not survive a crash, because each index can be
 * built again. Numbers are little-endian.
 *
 * <pre>
 * file    = { section }
 * section = header body { checksum:u32 }     one checksum for each block of 512 bytes of the body
 * header  = "LYNSIDX1" contentBytes:u64 labelBytes:u32 labelCrc:u32 isRemoved:u8 zeros:35 crc:u32
 * body    = content label zeros              padded to whole blocks
 * </pre>
 *
 * <p>A checksum is the CRC-32C of its block, XOR {@code labelCrc}. {@link IndexLabels} describes
 * the label.
 *
 * <p>A replaced mapping is closed at once, because the garbage collector could leave thousands of
 * them. Running reads move to the new mapping. Thread-safe: writers run one at a time, and readers
 * never wait for a build.
 */
public final class IndexContainer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(IndexContainer.class);

    /**
     * Only an fsync reports a failed writeback. It would slow down the small indexes of each flush.
     */
    private static final long FSYNC_BYTES_MIN = 16 << 20;

    /**
     * The file is compacted once a quarter of it is removed sections, so removals take linear time
     * in total.
     */
    private static final int REMOVED_DIVISOR = 4;

    private static final int BLOCKS_PER_READ = 256;
    private static final int COPY_BYTES = 1 << 20;
    private static final AtomicLong TEMPORARY_FILES = new AtomicLong();

    private final Path path;
    private final Consumer<String> onCorruption;
    private final Object writeLock = new Object();

    /** The sections that are not removed, in file order. */
    @GuardedBy("this")
    private final Map<IndexSection, Long> offsets = new LinkedHashMap<>();

    @GuardedBy("this")
    private long end;

    /** Changes when the file is deleted or closed, which invalidates a running write. */
    @GuardedBy("this")
    private long generation;

    @GuardedBy("this")
    private @Nullable Arena mapping;

    @GuardedBy("this")
    private boolean isClosed;

    private volatile boolean isCompactionDue;

    /**
     * Creates an empty container. Without {@link #load}, the first section replaces an existing
     * file.
     *
     * @param onCorruption receives the reason after a corrupt file has been deleted. It must not
     *     block.
     */
    public IndexContainer(Path path, Consumer<String> onCorruption) {
        this.path = path;
        this.onCorruption = onCorruption;
    }

    public Path path() {
        return path;
    }

    /**
     * Reads the headers and labels of an existing file, and truncates it at the first invalid
     * header. Call it before any build.
     */
    public synchronized List<IndexSection> load() throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "r")) {
            long length = file.length();
            while (end + SectionHeader.BYTES <= length) {
                SectionHeader header = SectionHeader.decode(read(file, end, SectionHeader.BYTES));
                if (header == null || end + header.sectionBytes() > length) break;
                byte[] label =
                        read(
                                        file,
                                        end + SectionHeader.BYTES + header.contentBytes(),
                                        header.labelBytes())
                                .array();
                if (!header.isRemoved()
                        && Checksums.crc32c(label, 0, label.length) == header.labelChecksum())
                    offsets.put(new IndexSection(this, header, IndexLabels.decode(label)), end);
                end += header.sectionBytes();
            }
        }
        if (offsets.isEmpty()) {
            delete();
        } else if (Files.size(path) > end) {
            try (FileChannel torn = FileChannel.open(path, StandardOpenOption.WRITE)) {
                torn.truncate(end);
            }
        }
        updateCompactionDue();
        return List.copyOf(offsets.keySet());
    }

    /**
     * Adds a section, which is readable after {@link #map}. A failure leaves the other sections
     * intact.
     */
    public IndexSection append(List<String> label, IOConsumer<IndexOutput> content)
            throws IOException {
        synchronized (writeLock) {
            discardIfTruncated();
            long start;
            long startGeneration;
            RandomAccessFile file;
            synchronized (this) {
                requireGeneration(generation);
                start = end;
                startGeneration = generation;
                // An earlier file may still be mapped, so it is deleted instead of overwritten.
                if (start == 0) Files.deleteIfExists(path);
                file = new RandomAccessFile(path.toFile(), "rw");
            }
            try (file) {
                var section = new IndexSection(this, write(file, start, label, content), label);
                synchronized (this) {
                    requireGeneration(startGeneration);
                    offsets.put(section, start);
                    end = start + section.fileBytes();
                }
                return section;
            } finally {
                deleteIfEmpty();
            }
        }
    }

    private static SectionHeader write(
            RandomAccessFile file, long start, List<String> label, IOConsumer<IndexOutput> content)
            throws IOException {
        long length = start;
        try (var out = new SectionOutput(file, start, label)) {
            content.accept(out);
            SectionHeader header = out.finish();
            length += header.sectionBytes();
            return header;
        } finally {
            if (file.length() > length) file.setLength(length);
        }
    }

    /** Fsyncs the file if a new section is large. */
    public void syncIfLarge(IndexSection section) throws IOException {
        if (section.fileBytes() >= FSYNC_BYTES_MIN) DurableFiles.fsync(path);
    }

    /** Maps all sections, and closes the previous mapping. */
    public void map() throws IOException {
        discardIfTruncated();
        remap();
    }

    private synchronized void remap() throws IOException {
        if (offsets.isEmpty()) return;
        try (FileChannel channel = FileChannel.open(path)) {
            @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
            Arena arena = Arena.ofShared();
            MemorySegment file = channel.map(FileChannel.MapMode.READ_ONLY, 0, end, arena);
            offsets.forEach((section, offset) ->
                    section.bind(
                            file.asSlice(offset, section.fileBytes())
                                    .asSlice(SectionHeader.BYTES)));
            unmap();
            mapping = arena;
        }
    }

    /**
     * Verifies a whole section without the mapping, so that a disk error is an ordinary exception.
     *
     * @param progress receives the size of each read, and may block or throw
     * @throws IOException if the section is corrupt, unreadable or removed
     */
    public void verify(IndexSection section, LongConsumer progress) throws IOException {
        Long start;
        RandomAccessFile file;
        synchronized (this) {
            start = offsets.get(section);
            if (start == null) throw new IOException("the index was removed from " + path);
            file = new RandomAccessFile(path.toFile(), "r");
        }
        try (file) {
            SectionHeader header = section.header;
            if (!header.encode().equals(read(file, start, SectionHeader.BYTES)))
                throw new CorruptIndexException(
                        "invalid header at offset " + start, path.toString());
            long body = start + SectionHeader.BYTES;
            for (long first = 0; first < header.blocks(); first += BLOCKS_PER_READ) {
                int count = (int) Math.min(BLOCKS_PER_READ, header.blocks() - first);
                progress.accept((long) count * BLOCK_BYTES);
                byte[] blocks = read(file, body + first * BLOCK_BYTES, count * BLOCK_BYTES).array();
                ByteBuffer stored =
                        read(file, body + header.checksumOffset(first), count * Integer.BYTES);
                for (int i = 0; i < count; i++) {
                    if (stored.getInt()
                            != SectionHeader.blockChecksum(
                                    blocks, i * BLOCK_BYTES, header.labelChecksum()))
                        throw new CorruptIndexException(
                                "checksum mismatch in block " + (first + i), path.toString());
                }
            }
        }
    }

    /** Deletes the file with all its sections, unless the given section is no longer in it. */
    public void reportCorruption(IndexSection section, String reason) {
        synchronized (this) {
            if (!offsets.containsKey(section)) return;
            delete();
        }
        onCorruption.accept(reason);
    }

    private void discardIfTruncated() {
        synchronized (this) {
            if (end == 0 || path.toFile().length() >= end) return;
            delete();
        }
        onCorruption.accept("the file is missing or truncated");
    }

    /** Marks a section as removed, and deletes the file with its last section. */
    public void remove(IndexSection section) {
        synchronized (writeLock) {
            try {
                markRemoved(section);
            } catch (IOException failure) {
                log.atDebug()
                        .addKeyValue("path", path)
                        .setCause(failure)
                        .log("failed to mark an index as removed");
            }
            updateCompactionDue();
        }
    }

    public boolean isCompactionDue() {
        return isCompactionDue;
    }

    /**
     * Frees the space of removed sections, if that is due. After a failure, the next removal or
     * load makes it due again.
     *
     * @param checkpoint is called often, and may block or throw
     */
    public void compactIfDue(LongPredicate hasSpaceFor, Runnable checkpoint) {
        synchronized (writeLock) {
            if (!isCompactionDue) return;
            try {
                compact(hasSpaceFor, checkpoint);
            } catch (IOException failure) {
                log.atDebug()
                        .addKeyValue("path", path)
                        .setCause(failure)
                        .log("failed to free the space of removed indexes");
            }
            isCompactionDue = false;
        }
    }

    private synchronized void updateCompactionDue() {
        isCompactionDue = end - usedBytes() > end / REMOVED_DIVISOR;
    }

    private synchronized long usedBytes() {
        return offsets.keySet().stream().mapToLong(IndexSection::fileBytes).sum();
    }

    private synchronized void markRemoved(IndexSection section) throws IOException {
        Long offset = offsets.remove(section);
        if (offset == null) return;
        section.markUnavailable();
        if (offsets.isEmpty()) {
            delete();
            return;
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.write(section.header.asRemoved().encode(), offset);
        }
    }

    /** Copies the sections with their checksums, so corruption stays detectable. */
    private void compact(LongPredicate hasSpaceFor, Runnable checkpoint) throws IOException {
        Map<IndexSection, Long> kept;
        long keptBytes;
        long startGeneration;
        synchronized (this) {
            keptBytes = usedBytes();
            kept = new LinkedHashMap<>(offsets);
            startGeneration = generation;
        }
        if (!hasSpaceFor.test(keptBytes)) return;
        Path copy = temporaryPath();
        try {
            copySections(kept, copy, checkpoint);
            if (keptBytes >= FSYNC_BYTES_MIN) DurableFiles.fsync(copy);
            synchronized (this) {
                requireGeneration(startGeneration);
                if (Files.notExists(path)) return; // A merge has deleted the segment.
                Files.move(copy, path, StandardCopyOption.ATOMIC_MOVE);
                end = 0;
                for (IndexSection section : kept.keySet()) {
                    offsets.put(section, end);
                    end += section.fileBytes();
                }
                if (mapping != null) remap();
            }
        } finally {
            IOUtils.deleteFilesIgnoringExceptions(copy);
        }
    }

    private void copySections(Map<IndexSection, Long> sections, Path target, Runnable checkpoint)
            throws IOException {
        try (FileChannel in = FileChannel.open(path);
                var out = new OutputStreamDataOutput(Files.newOutputStream(target))) {
            for (Map.Entry<IndexSection, Long> each : sections.entrySet()) {
                var bytes =
                        new InputStreamDataInput(
                                Channels.newInputStream(in.position(each.getValue())));
                for (long left = each.getKey().fileBytes(); left > 0; left -= COPY_BYTES) {
                    checkpoint.run();
                    out.copyBytes(bytes, Math.min(left, COPY_BYTES));
                }
            }
        }
    }

    /**
     * Returns a new name such as {@code _1.tmp-7.index}. Such a file is deleted with its segment.
     */
    public Path temporaryPath() {
        String name = path.getFileName().toString();
        return path.resolveSibling(
                IndexFileNames.stripExtension(name)
                        + ".tmp-"
                        + TEMPORARY_FILES.incrementAndGet()
                        + name.substring(name.lastIndexOf('.')));
    }

    /** Removes all sections and deletes the file. The container stays usable. */
    public synchronized void delete() {
        if (isClosed) return; // Another container may own the name.
        clear();
        IOUtils.deleteFilesIgnoringExceptions(path);
    }

    private synchronized void deleteIfEmpty() {
        if (offsets.isEmpty()) delete();
    }

    /** Unmaps the file. */
    @Override
    public synchronized void close() {
        isClosed = true;
        clear();
    }

    @GuardedBy("this")
    private void clear() {
        offsets.keySet().forEach(IndexSection::markUnavailable);
        offsets.clear();
        end = 0;
        generation++;
        isCompactionDue = false;
        unmap();
    }

    @GuardedBy("this")
    private void unmap() {
        if (mapping != null) mapping.close();
        mapping = null;
    }

    @GuardedBy("this")
    private void requireGeneration(long expected) throws IOException {
        if (isClosed || generation != expected)
            throw new IOException(path + " was closed or deleted during a write");
    }

    private static ByteBuffer read(RandomAccessFile file, long offset, int length)
            throws IOException {
        var bytes = new byte[length];
        file.seek(offset);
        file.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
