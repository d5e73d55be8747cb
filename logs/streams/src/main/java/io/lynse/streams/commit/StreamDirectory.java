package io.lynse.streams.commit;

import io.lynse.files.DurableFiles;
import io.lynse.files.ParallelTransfers;
import io.lynse.model.Checksums;
import io.lynse.storage.directory.AtomicFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of the log streams. Each file has a reference count, and is deleted when the count
 * reaches zero. Open segments, commits and pins hold the references. An id index has no count, and
 * is deleted with its segment. Thread-safe.
 */
public final class StreamDirectory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamDirectory.class);
    private static final Pattern MANIFEST = Pattern.compile("manifest_(\\d{1,18})");

    private static final String SEGMENT = ".seg";
    private static final String ID_INDEX = ".lookup";

    private final Path path;
    private final Map<String, Integer> references = new HashMap<>();
    private final Set<String> corrupt = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean idIndexesRequested = new AtomicBoolean();
    private volatile boolean created;
    private boolean closed;

    public StreamDirectory(Path path) {
        this.path = path;
    }

    static String manifestName(long generation) {
        return "manifest_" + generation;
    }

    /** Returns the name of the id index of a segment file. */
    public static String idIndexName(String segment) {
        return segment.replace(SEGMENT, ID_INDEX);
    }

    /** Records that a query has found an id index missing or corrupt. */
    public void requestIdIndexes() {
        idIndexesRequested.set(true);
    }

    /** Returns whether {@link #requestIdIndexes} was called since the last call of this method. */
    public boolean takeIdIndexRequest() {
        return idIndexesRequested.getAndSet(false);
    }

    public Path path() {
        return path;
    }

    public Path resolve(String name) {
        return path.resolve(name);
    }

    /** Durably creates the directory if it does not exist. */
    public void create() throws IOException {
        if (created) return;
        AtomicFile.makeDirectory(path);
        created = true;
    }

    /** Returns the manifest with the highest generation, or null if there is none. */
    public @Nullable StreamManifest readLastManifest() throws IOException {
        return readLastManifest(_ -> false);
    }

    /**
     * Like {@link #readLastManifest()}, but empties an id window if one of its files is lost, and
     * omits the blocks of a lost block file.
     */
    public @Nullable StreamManifest readLastManifest(Predicate<String> isLost) throws IOException {
        long generation = list().stream().mapToLong(StreamDirectory::generationOf).max().orElse(0);
        return generation == 0 ? null : readManifest(generation, isLost);
    }

    StreamManifest readManifest(long generation, Predicate<String> isLost) throws IOException {
        Path file = resolve(manifestName(generation));
        StreamManifest manifest = StreamManifest.decode(Files.readAllBytes(file), file, isLost);
        if (manifest.generation() != generation) {
            throw new IOException(
                    "the manifest " + file + " has the generation " + manifest.generation());
        }
        return manifest;
    }

    /** Returns 0 if the file is not a manifest. */
    private static long generationOf(String name) {
        Matcher matcher = MANIFEST.matcher(name);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }

    /** Durably deletes all other manifests, so that the next start opens this one or none. */
    public void rollBackTo(long generation) throws IOException {
        if (!Files.isDirectory(path)) return;
        for (String name : list()) {
            long found = generationOf(name);
            if (found != 0 && found != generation) Files.delete(resolve(name));
        }
        sync();
    }

    /** Durably deletes the directory, if it exists. */
    public void delete() throws IOException {
        if (!Files.isDirectory(path)) return;
        for (String name : list()) Files.delete(resolve(name));
        AtomicFile.delete(path);
    }

    /**
     * Deletes the files that a crash or a stop left behind. Call before any file is written.
     *
     * @param kept the names of files that get their references later
     */
    public synchronized void deleteUnreferenced(Set<String> kept) throws IOException {
        if (!Files.isDirectory(path)) return;
        // The previous process may have stopped between renaming the manifest and this fsync.
        sync();
        for (String name : list()) {
            String owner = name.endsWith(ID_INDEX) ? name.replace(ID_INDEX, SEGMENT) : name;
            if (!references.containsKey(owner) && !kept.contains(owner)) deleteQuietly(name);
        }
    }

    public synchronized void retain(String name) {
        references.merge(name, 1, Integer::sum);
    }

    public synchronized void release(String name) {
        Integer remaining =
                references.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
        if (remaining != null) return;
        corrupt.remove(name);
        if (closed) return;
        if (name.endsWith(SEGMENT)) deleteQuietly(idIndexName(name));
        deleteQuietly(name);
    }

    /** Records that a file is corrupt, until its last reference is released. */
    public synchronized void markCorrupt(String name) {
        if (references.containsKey(name)) corrupt.add(name);
    }

    /** Lets a health check skip the search for corrupt segments. Does not block. */
    public boolean hasCorruptFiles() {
        return !corrupt.isEmpty();
    }

    /** Writes and fsyncs a new file. Retains it first, and adds its name to {@code retained}. */
    void writeRetained(String name, byte[] content, List<String> retained) throws IOException {
        create();
        retain(name);
        retained.add(name);
        Files.write(resolve(name), content);
        syncFile(name);
    }

    /**
     * Reads a file whose length and checksum a manifest records. An error names the file's kind.
     */
    static byte[] readVerified(String kind, Path file, int bytes, int crc32) throws IOException {
        try {
            byte[] content = Files.readAllBytes(file);
            if (content.length == bytes && Checksums.crc32(content) == crc32) return content;
        } catch (NoSuchFileException missing) {
            throw new IOException("the " + kind + " " + file + " is missing", missing);
        }
        throw new IOException("the " + kind + " " + file + " is corrupt (checksum mismatch)");
    }

    /** Makes the contents of several files durable, with concurrent fsyncs. */
    public void syncFiles(List<String> names) throws IOException {
        try {
            ParallelTransfers.forEach(
                    names,
                    name -> {
                        try {
                            syncFile(name);
                        } catch (IOException failure) {
                            throw new UncheckedIOException(failure);
                        }
                    });
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /** Makes the contents of a file durable. */
    void syncFile(String name) throws IOException {
        try (FileChannel channel = FileChannel.open(resolve(name), StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    void sync() throws IOException {
        DurableFiles.fsync(path);
    }

    private void deleteQuietly(String name) {
        try {
            Files.deleteIfExists(resolve(name));
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", resolve(name))
                    .setCause(failure)
                    .log("failed to delete an unused stream file; the next startup will retry");
        }
    }

    private List<String> list() throws IOException {
        // A directory that the process may not access must not appear to be empty.
        if (Files.notExists(path)) return List.of();
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    /**
     * Stops deleting files. A query can release its files after a checkpoint transfer has replaced
     * the directory.
     */
    @Override
    public synchronized void close() {
        closed = true;
    }

    /** Returns the names of the segment files that have a reference. */
    public synchronized Set<String> referencedSegments() {
        return references.keySet().stream()
                .filter(name -> name.endsWith(SEGMENT))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
