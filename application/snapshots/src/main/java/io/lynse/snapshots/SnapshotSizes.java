package io.lynse.snapshots;

import io.lynse.error.LynseException;
import io.lynse.files.DurableFiles;
import io.lynse.files.PrivateFiles;
import io.lynse.model.Checksums;
import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Measures the snapshots and exports below this process's snapshot root. Thread-safe.
 *
 * <p>The directory of a collection's snapshots can be named after a hash, and outlives the
 * collection. The file {@code quota-owners/SHA256} therefore holds {@code DATABASE/COLLECTION} in
 * UTF-8, for each collection of which a key with a storage quota has written a snapshot.
 */
public final class SnapshotSizes {
    /**
     * A file counts as at least one disk block, which limits the number of files within a quota.
     */
    public static final int FILE_BYTES_MIN = 4096;

    private static final String OWNERS = "quota-owners";

    /**
     * The files in one directory.
     *
     * @param path relative to the root, and so equal on all processes that share a volume
     */
    public record Directory(String path, SnapshotOwner owner, long bytes) {}

    private final Path root;
    private final Supplier<List<CollectionName>> collections;

    /**
     * Creates the meter.
     *
     * @param collections lists the existing collections of all databases
     */
    public SnapshotSizes(Path root, Supplier<List<CollectionName>> collections) {
        this.root = root.toAbsolutePath().normalize();
        this.collections = collections;
    }

    /** Records the name of a collection, after the directory of a new snapshot has been created. */
    public synchronized void recordOwner(CollectionName name) throws IOException {
        byte[] text = (name.database() + "/" + name.collection()).getBytes(StandardCharsets.UTF_8);
        Path file =
                root.resolve(OWNERS)
                        .resolve(HexFormat.of().formatHex(Checksums.sha256().digest(text)));
        if (Files.exists(file) && Files.size(file) == text.length) return;
        PrivateFiles.createDirectories(root.resolve(OWNERS));
        Files.write(file, text);
        DurableFiles.fsync(file);
        DurableFiles.fsyncParent(file);
    }

    /**
     * Includes the snapshots that are being written. A received upload is temporary, and is
     * omitted.
     */
    public List<Directory> measure() throws IOException {
        if (!Files.exists(root)) return List.of();
        Map<Path, Long> sizes = sizesByDirectory(root.toRealPath());
        List<CollectionName> recorded = recordedOwners();
        if (sizes.isEmpty()) return List.of();
        Map<Path, SnapshotOwner> owners = collectionDirectories(recorded);
        var directories = new ArrayList<Directory>();
        sizes.forEach((path, bytes) ->
                directories.add(new Directory(path.toString(), ownerOf(path, owners), bytes)));
        return directories;
    }

    private static Map<Path, Long> sizesByDirectory(Path real) throws IOException {
        var sizes = new HashMap<Path, Long>();
        Files.walkFileTree(
                real,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) {
                        Path path = real.relativize(directory);
                        boolean isUpload =
                                path.startsWith(LocalSnapshotFiles.DIRECTORY)
                                        && SnapshotFileName.parse(
                                                        String.valueOf(path.getFileName()))
                                                .filter(SnapshotFileName::isUpload)
                                                .isPresent();
                        return isUpload || path.equals(Path.of(OWNERS))
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        sizes.merge(
                                real.relativize(Objects.requireNonNull(file.getParent())),
                                Math.max(FILE_BYTES_MIN, attributes.size()),
                                Long::sum);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException || file.endsWith("lost+found"))
                            return FileVisitResult.CONTINUE;
                        throw failure;
                    }
                });
        return sizes;
    }

    private Map<Path, SnapshotOwner> collectionDirectories(List<CollectionName> recorded) {
        var names = new ArrayList<>(collections.get());
        names.addAll(recorded);
        var owners = new HashMap<Path, SnapshotOwner>();
        for (CollectionName name : names) {
            owners.put(SnapshotRoot.directoryOf(name), SnapshotOwner.of(name));
            owners.put(LocalSnapshotFiles.directoryOf(name), SnapshotOwner.of(name));
        }
        return owners;
    }

    /** Also deletes the records of collections that have no snapshot left. */
    private synchronized List<CollectionName> recordedOwners() throws IOException {
        var names = new ArrayList<CollectionName>();
        for (Path file : list(root.resolve(OWNERS))) {
            CollectionName name = readOwner(file);
            if (name == null) continue;
            if (list(root.resolve(SnapshotRoot.directoryOf(name))).isEmpty()
                    && list(root.resolve(LocalSnapshotFiles.directoryOf(name))).isEmpty())
                Files.deleteIfExists(file);
            else names.add(name);
        }
        return names;
    }

    /** Returns null if the file is truncated, or another process has deleted it. */
    private static @Nullable CollectionName readOwner(Path file) throws IOException {
        try {
            String[] parts =
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("/", 2);
            return parts.length == 2 ? new CollectionName(parts[0], parts[1]) : null;
        } catch (NoSuchFileException | LynseException unusable) {
            return null;
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) return List.of();
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static SnapshotOwner ownerOf(Path path, Map<Path, SnapshotOwner> owners) {
        if (path.startsWith(SnapshotRoot.LIMITED_KEYS) && path.getNameCount() > 1)
            return SnapshotOwner.of(path.getName(1).toString());
        for (Path each = path; each != null; each = each.getParent()) {
            if (owners.get(each) instanceof SnapshotOwner owner) return owner;
        }
        return SnapshotOwner.UNLIMITED_KEYS;
    }
}
