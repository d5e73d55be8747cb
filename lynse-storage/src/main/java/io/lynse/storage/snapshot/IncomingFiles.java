package io.lynse.storage.snapshot;

import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.directory.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stages the files of another member's snapshot as they arrive. They are stored under {@code incoming/files} in the data directory, in the layout of a data directory. A file with its final name is complete and verified. A partial file is named {@code NAME.LENGTH.CHECKSUM.part}.
 *
 * <p>Name, length and checksum identify a file's contents, so data from any earlier attempt is reused instead of fetched again. This class is not thread-safe, except for the progress counters.
 */
public final class IncomingFiles implements AutoCloseable {

    static final String FOLDER = "incoming";
    private static final int BUFFER_BYTES = 1 << 18;

    /**
     * The part of a file that still has to be fetched.
     *
     * @param file the file's index in the manifest
     */
    public record Missing(int file, long from, long bytes) {}

    /** The state of a file after a chunk was appended. */
    public enum Arrival {
        MORE_TO_COME, COMPLETE,
        /** All bytes arrived, but the checksum does not match the manifest. The file was deleted and must be fetched again from the start. */
        DAMAGED
    }

    private final Path folder;
    private CheckpointList list;
    private final BitSet complete = new BitSet();
    private @Nullable Open open;
    private final AtomicLong bytesDone = new AtomicLong();
    private volatile long bytesTotal;

    private record Open(int file, FileChannel out, FileSum sum) {}

    /** @param directory the node's data directory */
    public IncomingFiles(Path directory, CheckpointList list) {
        this.folder = directory.resolve(FOLDER);
        this.list = list;
    }

    /** Returns the directory that contains the staged files. */
    public Path files() {
        return folder.resolve("files");
    }

    public CheckpointList list() {
        return list;
    }

    /** Returns the number of bytes staged, including partial files. */
    public long bytesDone() {
        return bytesDone.get();
    }

    public long bytesTotal() {
        return bytesTotal;
    }

    /**
     * Prepares the staging directory for a manifest. Existing files that belong to the manifest are verified and kept. All others are deleted.
     *
     * @throws UncheckedIOException on an I/O error
     */
    public void begin(CheckpointList wanted) {
        try {
            closePart();
            list = wanted;
            complete.clear();
            bytesTotal = wanted.bytes();
            bytesDone.set(0);
            for (String each : List.of("log", "collections")) Files.createDirectories(files().resolve(each)); // A checkpoint may have no collections.
            AtomicFile.forceDirectory(parent(folder.toAbsolutePath()));
            removeOthers();
            for (int file = 0; file < list.files().size(); file++) takeStock(file);
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    private void removeOthers() throws IOException {
        Set<Path> wanted = list.files().stream().flatMap(file -> Stream.of(place(file), part(file))).collect(Collectors.toSet());
        Set<Path> folders = wanted.stream().map(IncomingFiles::parent).collect(Collectors.toSet());
        for (Path found : Folders.below(files()).reversed()) {
            boolean kept = wanted.contains(found) || folders.contains(found) || parent(found).equals(files()) && Files.isDirectory(found);
            if (!kept) Folders.delete(found);
        }
    }

    private void takeStock(int file) throws IOException {
        CheckpointFile wanted = list.files().get(file);
        Path place = place(wanted);
        Files.createDirectories(parent(place));
        if (Files.exists(place) && Files.size(place) == wanted.bytes() && sum(wanted, place).fits()) {
            complete.set(file);
            bytesDone.addAndGet(wanted.bytes());
            Files.deleteIfExists(part(wanted));
            return;
        }
        Files.deleteIfExists(place);
        if (wanted.bytes() > 0 && !Files.exists(part(wanted))) return;
        Open part = opened(file, wanted);
        long here = part.sum.bytes();
        bytesDone.addAndGet(here);
        if (here >= wanted.bytes()) ended(part, wanted); // The file is empty, or was fully received before a crash.
        closePart();
    }

    /** Returns the ranges that still have to be fetched, in manifest order. */
    public List<Missing> missing() {
        try {
            var missing = new ArrayList<Missing>();
            for (int file = complete.nextClearBit(0); file < list.files().size(); file = complete.nextClearBit(file + 1)) {
                CheckpointFile wanted = list.files().get(file);
                long here = open != null && open.file == file ? open.sum.bytes() : Files.exists(part(wanted)) ? Files.size(part(wanted)) : 0;
                missing.add(new Missing(file, here, wanted.bytes() - here));
            }
            return missing;
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    /**
     * Appends a chunk to a file.
     *
     * @param offset the chunk's offset in the file
     * @param piece the data from position to limit. It may be empty only if the file is empty.
     * @throws IllegalArgumentException if the chunk is not the next one expected
     * @throws UncheckedIOException on an I/O error
     */
    public Arrival append(int file, long offset, ByteBuffer piece) {
        if (file < 0 || file >= list.files().size() || complete.get(file)) throw new IllegalArgumentException("file " + file + " is already complete or not in the manifest");
        CheckpointFile wanted = list.files().get(file);
        try {
            Open part = opened(file, wanted);
            long here = part.sum.bytes();
            if (offset != here || piece.remaining() > wanted.bytes() - here) {
                throw new IllegalArgumentException(
                        "unexpected chunk of " + piece.remaining() + " bytes at offset " + offset + " of " + wanted.path() + ": received " + here + " of " + wanted.bytes() + " bytes so far");
            }
            part.sum.add(piece);
            int bytes = piece.remaining();
            for (long at = offset; piece.hasRemaining(); ) at += part.out.write(piece, at);
            bytesDone.addAndGet(bytes);
            return part.sum.bytes() < wanted.bytes() ? Arrival.MORE_TO_COME : ended(part, wanted);
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    private Arrival ended(Open part, CheckpointFile wanted) throws IOException {
        boolean fits = part.sum.fits();
        if (fits) part.out.force(true);
        closePart();
        if (!fits) {
            Files.delete(part(wanted));
            bytesDone.addAndGet(-part.sum.bytes());
            return Arrival.DAMAGED;
        }
        Files.move(part(wanted), place(wanted), StandardCopyOption.ATOMIC_MOVE);
        complete.set(part.file);
        return Arrival.COMPLETE;
    }

    /**
     * Fsyncs the staging directories after the last file has arrived. The file contents are already durable.
     *
     * @throws IllegalStateException if a file is incomplete
     */
    public void settle() {
        if (complete.cardinality() < list.files().size()) throw new IllegalStateException("some snapshot files are incomplete");
        try {
            Folders.forceNames(folder);
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    /** Deletes all staged files. This object must not be used afterwards. */
    public void discard() {
        try {
            closePart();
            Folders.delete(folder);
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    /** Closes the open file. The staged files are kept, so that a later attempt can resume. */
    @Override
    public void close() {
        try {
            closePart();
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    private Open opened(int file, CheckpointFile wanted) throws IOException {
        if (open != null && open.file == file) return open;
        closePart();
        Path part = part(wanted);
        FileSum sum = Files.exists(part) ? sum(wanted, part) : new FileSum(wanted);
        open = new Open(file, FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE), sum);
        return open;
    }

    private void closePart() throws IOException {
        if (open != null) open.out.close();
        open = null;
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent(), "staged path has no parent directory");
    }

    private Path place(CheckpointFile file) {
        return files().resolve(file.path());
    }

    private Path part(CheckpointFile file) {
        String sum = HexFormat.of().toHexDigits(file.crc32());
        return files().resolve(file.path() + "." + file.bytes() + "." + sum + ".part");
    }

    private static FileSum sum(CheckpointFile file, Path found) throws IOException {
        var sum = new FileSum(file);
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        try (FileChannel in = FileChannel.open(found, StandardOpenOption.READ)) {
            while (in.read(buffer.clear(), sum.bytes()) > 0) sum.add(buffer.flip());
        }
        return sum;
    }

    private UncheckedIOException refused(IOException failure) {
        // ClosedChannelException has no message.
        String reason = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        return new UncheckedIOException("cannot stage snapshot files in " + folder + ": " + reason, failure);
    }
}
