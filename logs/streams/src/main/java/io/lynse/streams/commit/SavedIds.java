package io.lynse.streams.commit;

import io.lynse.events.model.EventId;
import io.lynse.model.Checksums;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An id window in a commit. Its older records are in immutable files that consecutive commits
 * share, and the remaining ones, the tail, are in the manifest. A window changes only at its two
 * ends, so no file is ever rewritten.
 *
 * @param records the whole window, as {@code IdWindow} describes it, from position 0
 * @param files the files with the first records, oldest first
 */
public record SavedIds(ByteBuffer records, List<IdFile> files) {
    public static final int RECORD_BYTES = EventId.BYTES + Integer.BYTES;
    public static final String FILE_SUFFIX = ".ids";
    public static final SavedIds EMPTY = new SavedIds(ByteBuffer.allocate(0), List.of());

    /** Bounds the tail that each commit rewrites. A full window has at most 50 files. */
    private static final int FILE_BYTES_MIN = 4096 * RECORD_BYTES;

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

    /**
     * Returns a later state of the window, with the files that still have a part of it. The
     * contents are compared, so the result is correct for any records.
     */
    public SavedIds advanceTo(ByteBuffer later) {
        if (!later.hasRemaining()) return EMPTY;
        int end = liveBytes(files);
        ByteBuffer oldest = later.slice(0, RECORD_BYTES);
        int dropped = 0;
        while (dropped < end && !records.slice(dropped, RECORD_BYTES).equals(oldest))
            dropped += RECORD_BYTES;
        int shared = end - dropped;
        if (shared > later.remaining()
                || !records.slice(dropped, shared).equals(later.slice(0, shared)))
            return new SavedIds(later, List.of());
        var kept = new ArrayList<IdFile>();
        for (IdFile file : files) {
            if (dropped < file.liveBytes)
                kept.add(new IdFile(file.id, file.bytes, file.crc32, file.liveBytes - dropped));
            dropped = Math.max(0, dropped - file.liveBytes);
        }
        return new SavedIds(later, kept);
    }

    /**
     * Moves the tail to a new fsynced file if it is long enough.
     *
     * @param retained receives the file's name, which the caller must release even after a failure
     */
    public SavedIds flushTail(StreamDirectory directory, List<String> retained) throws IOException {
        ByteBuffer tail = tail();
        if (tail.remaining() < FILE_BYTES_MIN) return this;
        var bytes = new byte[tail.remaining()];
        tail.get(bytes);
        long id = ThreadLocalRandom.current().nextLong();
        var file = new IdFile(id, bytes.length, Checksums.crc32(bytes), bytes.length);
        directory.writeRetained(file.fileName(), bytes, retained);
        return new SavedIds(records, Stream.concat(files.stream(), Stream.of(file)).toList());
    }

    void writeTo(DataOutputStream out, boolean withFiles) throws IOException {
        ByteBuffer tail = tail();
        out.writeInt(tail.remaining());
        Channels.newChannel(out).write(tail);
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
     * Reads a window from a manifest and from the files beside it.
     *
     * @param isLost tests a file name. If a file is lost, the result is empty.
     * @throws IOException if any other file is missing or corrupt
     */
    static SavedIds readFrom(
            DataInputStream in, boolean withFiles, Path manifest, Predicate<String> isLost)
            throws IOException {
        byte[] tail = in.readNBytes(in.readInt());
        var files = new ArrayList<IdFile>();
        for (int count = withFiles ? in.readInt() : 0; count > 0; count--)
            files.add(new IdFile(in.readLong(), in.readInt(), in.readInt(), in.readInt()));
        if (files.stream().map(IdFile::fileName).anyMatch(isLost)) return EMPTY;
        var records = ByteBuffer.allocate(liveBytes(files) + tail.length);
        for (IdFile file : files) {
            byte[] bytes =
                    StreamDirectory.readVerified(
                            "id file",
                            manifest.resolveSibling(file.fileName()),
                            file.bytes,
                            file.crc32);
            records.put(bytes, file.bytes - file.liveBytes, file.liveBytes);
        }
        return new SavedIds(records.put(tail).flip(), files);
    }

    private ByteBuffer tail() {
        return records.duplicate().position(liveBytes(files));
    }

    private static int liveBytes(List<IdFile> files) {
        return files.stream().mapToInt(IdFile::liveBytes).sum();
    }
}
