package io.lynse.streams.commit;

import static io.lynse.streams.commit.IdRecords.RECORD_BYTES;

import io.lynse.model.Checksums;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Consecutive records of an id window, on the heap or in a mapped file. */
public sealed interface IdRun {
    /** The size of a run on the heap. A window frees its heap in these steps. */
    int HEAP_RECORDS = 4096;

    /** Returns the position of the first record. */
    long start();

    /** Returns the position after the last record that fits. */
    long end();

    long heapBytes();

    /**
     * Returns a range of records, which the caller must not modify.
     *
     * @throws CorruptIdsException if the records are in a corrupt file
     */
    ByteBuffer read(long from, long to);

    /** A buffer that the window fills once, from its beginning. */
    record OnHeap(long start, ByteBuffer records) implements IdRun {
        public static OnHeap allocate(long start) {
            return new OnHeap(start, ByteBuffer.allocate(HEAP_RECORDS * RECORD_BYTES));
        }

        @Override
        public long end() {
            return start + records.capacity() / RECORD_BYTES;
        }

        @Override
        public long heapBytes() {
            return records.capacity();
        }

        @Override
        public ByteBuffer read(long from, long to) {
            return records.slice(
                    (int) (from - start) * RECORD_BYTES, (int) (to - from) * RECORD_BYTES);
        }
    }

    /**
     * An id file. Each read verifies its pages, because a wrong record would make this member skip
     * other events than the rest of its group. The mapping stays readable after the file is
     * deleted, and the garbage collector releases it.
     */
    final class Mapped implements IdRun {
        private static final int PAGE_BYTES = 64 * RECORD_BYTES;

        private final long start;
        private final Path file;
        private final ByteBuffer mapping;
        private final int[] pageChecksums;

        /** Maps a file, whose correct content the caller supplies. */
        Mapped(long start, Path file, byte[] content) throws IOException {
            this.start = start;
            this.file = file;
            try (FileChannel channel = FileChannel.open(file)) {
                mapping = channel.map(FileChannel.MapMode.READ_ONLY, 0, content.length);
            }
            pageChecksums = new int[Math.ceilDiv(content.length, PAGE_BYTES)];
            for (int page = 0; page < pageChecksums.length; page++)
                pageChecksums[page] = checksum(content, page * PAGE_BYTES);
        }

        private static int checksum(byte[] pages, int offset) {
            return Checksums.crc32c(pages, offset, Math.min(PAGE_BYTES, pages.length - offset));
        }

        @Override
        public long start() {
            return start;
        }

        @Override
        public long end() {
            return start + mapping.capacity() / RECORD_BYTES;
        }

        @Override
        public long heapBytes() {
            return (long) Integer.BYTES * pageChecksums.length;
        }

        @Override
        public ByteBuffer read(long from, long to) {
            int offset = (int) (from - start) * RECORD_BYTES;
            int length = (int) (to - from) * RECORD_BYTES;
            int pagesFrom = offset - offset % PAGE_BYTES;
            int pagesTo = Math.ceilDiv(offset + length, PAGE_BYTES) * PAGE_BYTES;
            var pages = new byte[Math.min(pagesTo, mapping.capacity()) - pagesFrom];
            try {
                mapping.get(pagesFrom, pages);
                for (int at = 0; at < pages.length; at += PAGE_BYTES) {
                    if (checksum(pages, at) != pageChecksums[(pagesFrom + at) / PAGE_BYTES])
                        throw new CorruptIdsException(file, null);
                }
            } catch (InternalError fault) { // The file was truncated, or the disk returned EIO.
                throw new CorruptIdsException(file, fault);
            }
            return ByteBuffer.wrap(pages).slice(offset - pagesFrom, length);
        }
    }
}
