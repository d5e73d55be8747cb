package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.version.ProductVersion;
import io.lynse.storage.directory.StorageOpenException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Finds segments and entries of a newer release without changing the log. Only headers are
 * examined, and only those with a valid checksum count. Corruption is left to recovery.
 */
public final class LogFormatCheck {
    private static final int WINDOW_BYTES = 16 << 10;

    private LogFormatCheck() {}

    /**
     * Checks every segment in a directory, which need not exist.
     *
     * @param covered the LSN of the catalog, whose version accounts for the entries up to it
     * @param supports returns whether an entry type and its payload version can be decoded
     * @throws StorageOpenException if a newer version of Lynse wrote a segment or an entry
     */
    public static void requireSupported(
            Path directory, Lsn covered, BiPredicate<Integer, Integer> supports)
            throws IOException {
        if (!Files.isDirectory(directory)) return;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".wal")).toList()) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                    checkSegment(file, channel, covered, supports);
                }
            }
        }
    }

    private static void checkSegment(
            Path file, FileChannel channel, Lsn covered, BiPredicate<Integer, Integer> supports)
            throws IOException {
        ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        if (fill(window, channel, 0) < SegmentHeader.BYTES) return;
        int version = SegmentHeader.version(window);
        if (version > SegmentHeader.FORMAT) {
            throw new StorageOpenException(
                    ProductVersion.cannotRead("the log segment " + file, version));
        }
        SegmentHeader segment = SegmentHeader.decode(window);
        if (segment == null) return;
        long windowStart = 0;
        for (long position = SegmentHeader.BYTES; ; ) {
            if (position + FrameHeader.HEADER_BYTES > windowStart + window.limit()) {
                if (fill(window, channel, position) < FrameHeader.HEADER_BYTES) return;
                windowStart = position;
            }
            FrameHeader frame =
                    FrameHeader.read(window, (int) (position - windowStart), segment.id());
            if (frame == null) return;
            FrameHeader.EntryHeader entry = frame.entry();
            if (!frame.isMarker()
                    && entry.lsn() > covered.value()
                    && !supports.test(entry.type(), entry.version())) {
                throw new StorageOpenException(
                        "the log entry at LSN %d in %s has type %d and version %d, which Lynse %s does not support; run the newer version of Lynse that wrote it"
                                .formatted(
                                        entry.lsn(),
                                        file,
                                        entry.type(),
                                        entry.version(),
                                        ProductVersion.number()));
            }
            position += frame.size();
        }
    }

    /** Returns the number of bytes read, which is less than the capacity at the end of the file. */
    private static int fill(ByteBuffer window, FileChannel channel, long position)
            throws IOException {
        window.clear();
        while (window.hasRemaining()) {
            if (channel.read(window, position + window.position()) < 0) break;
        }
        return window.flip().limit();
    }
}
