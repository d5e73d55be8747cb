package io.lynse.streams.commit;

import static io.lynse.streams.commit.IdRecords.RECORD_BYTES;

import io.lynse.model.Checksums;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * An id window in a commit. Its older records are in immutable files that consecutive commits
 * share, and the remaining ones, the tail, are in the manifest. A window changes only at its two
 * ends, so no file is ever rewritten.
 *
 * @param records the whole window
 * @param files the files with the first records, oldest first
 */
public record SavedIds(IdRecords records, List<IdFile> files) {
    public static final String FILE_SUFFIX = ".ids";
    public static final SavedIds EMPTY = new SavedIds(IdRecords.EMPTY, List.of());

    /** Bounds the tail that each commit rewrites, and the number of files of a window. */
    private static final int TAIL_RECORDS_MAX = 4095;

    /** Bounds the space of the records that have left the window, which the oldest file keeps. */
    private static final int FILE_RECORDS_MAX = 65_536;

    /**
     * A file that consists only of records.
     *
     * @param id a random number, so that a name never refers to different contents
     * @param liveBytes the length of the file's suffix that is still in the window
     */
    public record IdFile(long id, int bytes, int crc32, int liveBytes) {
        String fileName() {
            return HexFormat.of().toHexDigits(id) + FILE_SUFFIX;
        }
    }

    /** Returns a later state of the same window, with the files that still have a part of it. */
    public SavedIds advanceTo(IdRecords later) {
        assert later.first() >= records.first() && later.end() >= records.end()
                : "the window has moved backwards";
        long dropped = (later.first() - records.first()) * RECORD_BYTES;
        var kept = new ArrayList<IdFile>();
        for (IdFile file : files) {
            if (dropped < file.liveBytes)
                kept.add(
                        new IdFile(
                                file.id, file.bytes, file.crc32, file.liveBytes - (int) dropped));
            dropped = Math.max(0, dropped - file.liveBytes);
        }
        return new SavedIds(later, kept);
    }

    /**
     * Moves the tail to new fsynced files if it is long enough.
     *
     * @param retained receives the files' names, which the caller must release even after a failure
     */
    public SavedIds flushTail(StreamDirectory directory, List<String> retained) throws IOException {
        IdRecords tail = tail();
        if (tail.count() <= TAIL_RECORDS_MAX) return this;
        var all = new ArrayList<>(files);
        var mapped = new ArrayList<IdRun>();
        for (long from = tail.first(); from < tail.end(); from += FILE_RECORDS_MAX) {
            byte[] bytes =
                    tail.slice(from, Math.min(tail.end(), from + FILE_RECORDS_MAX)).toBytes();
            long id = ThreadLocalRandom.current().nextLong();
            var file = new IdFile(id, bytes.length, Checksums.crc32(bytes), bytes.length);
            directory.writeRetained(file.fileName(), bytes, retained);
            all.add(file);
            if (records.isResized())
                mapped.add(new IdRun.Mapped(from, directory.resolve(file.fileName()), bytes));
        }
        return new SavedIds(records.withFiles(mapped), all);
    }

    void writeTo(DataOutputStream out, boolean withFiles, boolean withSize) throws IOException {
        if (withSize) out.writeInt(records.idsMax());
        byte[] tail = tail().toBytes();
        out.writeInt(tail.length);
        out.write(tail);
        if (!withFiles) return;
        out.writeInt(files.size());
        for (IdFile file : files) {
            out.writeLong(file.id);
            out.writeInt(file.bytes);
            out.writeInt(file.crc32);
            out.writeInt(file.liveBytes);
        }
    }

    /**
     * Reads a window from a manifest, and verifies the files beside it.
     *
     * @param isLost tests a file name. If a file is lost, the result is empty.
     * @throws IOException if any other file is missing or corrupt
     */
    static SavedIds readFrom(
            DataInputStream in,
            boolean withFiles,
            boolean withSize,
            Path manifest,
            Predicate<String> isLost)
            throws IOException {
        int idsMax = withSize ? in.readInt() : IdRecords.EMPTY.idsMax();
        var empty = new IdRecords(List.of(), 0, 0, idsMax);
        byte[] tail = in.readNBytes(in.readInt());
        var files = new ArrayList<IdFile>();
        for (int count = withFiles ? in.readInt() : 0; count > 0; count--)
            files.add(new IdFile(in.readLong(), in.readInt(), in.readInt(), in.readInt()));
        if (files.stream().map(IdFile::fileName).anyMatch(isLost))
            return new SavedIds(empty, List.of());
        var runs = new ArrayList<IdRun>();
        long end = 0;
        for (IdFile file : files) {
            Path path = manifest.resolveSibling(file.fileName());
            byte[] bytes = StreamDirectory.readVerified("id file", path, file.bytes, file.crc32);
            int deadBytes = file.bytes - file.liveBytes;
            if (empty.isResized())
                runs.add(new IdRun.Mapped(end - deadBytes / RECORD_BYTES, path, bytes));
            else copyToHeap(bytes, deadBytes, end, runs);
            end += file.liveBytes / RECORD_BYTES;
        }
        copyToHeap(tail, 0, end, runs);
        return new SavedIds(
                new IdRecords(runs, 0, end + tail.length / RECORD_BYTES, idsMax), files);
    }

    private static void copyToHeap(byte[] bytes, int offset, long start, List<IdRun> runs) {
        int runBytes = IdRun.HEAP_RECORDS * RECORD_BYTES;
        for (int from = offset; from < bytes.length; from += runBytes) {
            byte[] copy = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + runBytes));
            runs.add(
                    new IdRun.OnHeap(
                            start + (from - offset) / RECORD_BYTES, ByteBuffer.wrap(copy)));
        }
    }

    private IdRecords tail() {
        int inFiles = files.stream().mapToInt(IdFile::liveBytes).sum() / RECORD_BYTES;
        return records.slice(records.first() + inFiles, records.end());
    }
}
