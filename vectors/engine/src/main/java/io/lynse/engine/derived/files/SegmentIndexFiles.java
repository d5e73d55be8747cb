package io.lynse.engine.derived.files;

import io.lynse.engine.inverted.postings.IndexFile;
import io.lynse.engine.inverted.postings.PostingsKey;
import io.lynse.engine.vector.hnsw.SidecarDirectory;
import io.lynse.model.Checksums;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.Version;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The index files of one segment, named {@code SEGMENT.DIGEST.index} after the digest of their
 * definition. They are unmapped when the segment closes, at the latest. Thread-safe.
 */
final class SegmentIndexFiles {

    /**
     * A request indexes a segment with fewer bytes of ids, fields and attachments in milliseconds.
     */
    private static final long LARGE_BYTES_MIN = 1 << 20;

    private static final int DIGEST_BYTES = 16;

    /** Tokenizers depend on the JDK's Unicode tables and on Lucene's stemmers. */
    private static final String PLATFORM = Runtime.version().feature() + " " + Version.LATEST;

    /** A mapped file, and the reader that its key has opened. */
    record OpenIndex(IndexFile file, Accountable reader) {}

    private final Path directory;
    private final String name;
    private final String identity;
    private final boolean isLarge;
    private final Map<PostingsKey<?>, OpenIndex> ready = new ConcurrentHashMap<>();

    /** Includes the files that are no longer ready, because a read may still use them. */
    private final Queue<Cleaner.Cleanable> mapped = new ConcurrentLinkedQueue<>();

    SegmentIndexFiles(Path directory, SegmentInfo segment) {
        this.directory = directory;
        name = segment.name;
        identity = HexFormat.of().formatHex(segment.getId()) + " " + PLATFORM;
        long rowBytes =
                segment.files().stream()
                        .filter(file -> file.endsWith(".dvd") || file.endsWith(".cfs"))
                        .mapToLong(file -> sizeOf(directory.resolve(file)))
                        .sum();
        isLarge = rowBytes >= LARGE_BYTES_MIN;
    }

    private static long sizeOf(Path file) {
        try {
            return Files.size(file);
        } catch (IOException unknown) {
            return LARGE_BYTES_MIN; // No request may build an index of unknown size.
        }
    }

    boolean isLarge() {
        return isLarge;
    }

    Set<PostingsKey<?>> keys() {
        return Set.copyOf(ready.keySet());
    }

    @Nullable OpenIndex find(PostingsKey<?> key) {
        return ready.get(key);
    }

    boolean owns(String fileName) {
        return fileName.startsWith(name + ".");
    }

    Path path(PostingsKey<?> key) {
        return path(key, "");
    }

    /** Returns the path of an index, or with a qualifier, of a temporary file of its build. */
    Path path(PostingsKey<?> key, String qualifier) {
        MessageDigest digest = Checksums.sha256();
        for (String text : key.definition()) {
            ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * text.length());
            bytes.putInt(text.length()).asCharBuffer().put(text);
            digest.update(bytes.array());
        }
        String hex = HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
        return directory.resolve(name + "." + hex + qualifier + SidecarDirectory.INDEX_SUFFIX);
    }

    List<String> label(PostingsKey<?> key) {
        return Stream.concat(Stream.of(identity), key.definition().stream()).toList();
    }

    /** Makes a file ready, and takes ownership of it. The segment must be open. */
    void add(PostingsKey<?> key, IndexFile file) {
        mapped.add(file.mapping());
        ready.put(key, new OpenIndex(file, key.open(file)));
    }

    /**
     * Verifies a file of an earlier process, and makes it ready.
     *
     * @param onKey receives the key if it is readable, even if the file must be built again
     */
    void load(Path path, LongConsumer progress, Consumer<PostingsKey<?>> onKey) throws IOException {
        IndexFile.verify(path, progress);
        IndexFile file = IndexFile.map(path);
        PostingsKey<?> key;
        try {
            List<String> label = file.label();
            key = IndexKeys.parse(label.subList(1, label.size()));
            onKey.accept(key);
            if (!label.equals(label(key)) || !path.equals(path(key)))
                throw new CorruptIndexException(
                        "the file is of another segment, index or platform", path.toString());
        } catch (IOException | RuntimeException unusable) {
            file.close();
            throw unusable;
        }
        add(key, file);
    }

    /** Stops using a file. Returns false if it was no longer in use. */
    boolean retire(PostingsKey<?> key, OpenIndex index) {
        return ready.remove(key, index);
    }

    void delete(PostingsKey<?> key) {
        ready.remove(key);
        IOUtils.deleteFilesIgnoringExceptions(path(key));
    }

    void close() {
        ready.clear();
        mapped.forEach(Cleaner.Cleanable::clean);
    }
}
