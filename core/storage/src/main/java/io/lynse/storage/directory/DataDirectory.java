package io.lynse.storage.directory;

import io.lynse.error.IoErrors;
import io.lynse.files.DurableFiles;
import io.lynse.model.Checksums;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A node's data directory, locked by this process. This class manages the following files:
 *
 * <ul>
 *   <li>{@code lynse.lock} is locked while the node runs. The lock ends with the process, so a
 *       leftover file is harmless.
 *   <li>{@code node.id} is one line with the node's random id and its CRC32C in hex. The id, not
 *       the address, identifies a node, so a wiped directory becomes a new node.
 *   <li>{@code node.place} is the fingerprint (inode and change time) of {@code node.id}. A
 *       mismatch shows that the directory was copied.
 *   <li>{@code node.adopted} is the same fingerprint, written when {@link #adoptCopy} assigns the
 *       id.
 * </ul>
 *
 * A directory is accepted if it is new, is empty or contains {@code node.id}. System files ({@code
 * lost+found} and dot files) are ignored. Any other directory, such as a LynseDB data directory, is
 * rejected, because mixing the files of two programs would corrupt both.
 */
public final class DataDirectory implements AutoCloseable {
    /**
     * The default directory of the HTTP API's snapshots and exports. Users may fill it before the
     * first start.
     */
    public static final String SNAPSHOT_ROOT = "snapshots";

    private static final String LOCK = "lynse.lock";
    static final String NODE_ID = "node.id";
    private static final String FINGERPRINT = "node.place";
    private static final String ADOPTED = "node.adopted";

    private final Path path;
    private final NodeId nodeId;
    private final FileChannel lockChannel;

    private DataDirectory(Path path, NodeId nodeId, FileChannel lockChannel) {
        this.path = path;
        this.nodeId = nodeId;
        this.lockChannel = lockChannel;
    }

    /**
     * Creates the directory if necessary, locks it, and reads or generates the node id.
     *
     * @throws DataDirectoryException if the directory cannot be used. The message names it and says
     *     what to do.
     */
    public static DataDirectory open(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        create(path);
        // Check before locking, which creates a file.
        if (readId(path).isEmpty()) rejectForeignFiles(path);
        FileChannel channel = lock(path);
        try {
            // Read the id again, because the previous lock holder may have created it.
            NodeId id =
                    readId(path).map(content -> parse(path, content)).orElseGet(() -> newId(path));
            return new DataDirectory(path, id, channel);
        } catch (RuntimeException failure) {
            closeQuietly(channel, failure);
            throw failure;
        }
    }

    /**
     * Assigns a new node id to a directory that was copied from another node. The adoption is
     * recorded, so the node can keep the option across restarts without changing its id again. A
     * copy of the adopted directory is still detected.
     *
     * @param sourceOnlyDirectory the subdirectory that belongs only to the source node. It is
     *     renamed, not deleted.
     * @return the source node's id, or empty if there was nothing to adopt
     * @throws DataDirectoryException if {@link #open} fails or the subdirectory cannot be renamed
     */
    public static Optional<NodeId> adoptCopy(Path directory, String sourceOnlyDirectory) {
        boolean isNew = !Files.exists(directory.resolve(NODE_ID));
        try (DataDirectory copy = open(directory)) {
            if (copy.readFingerprint(ADOPTED)
                    .filter(written -> Arrays.equals(written, copy.fingerprint()))
                    .isPresent()) {
                return Optional.empty();
            }
            // Record a new directory too. Otherwise, the next start would treat it as a copy.
            if (isNew) {
                AtomicFile.write(copy.path.resolve(ADOPTED), copy.fingerprint());
                return Optional.empty();
            }
            boolean isFresh = copy.isCopy();
            // Change the id after the rename. After a crash in between, the directory still has the
            // source's id, which no cluster accepts at this address.
            copy.renameWithNodeId(sourceOnlyDirectory);
            newId(copy.path);
            // The new id file must not make a directory that was already in use look freshly
            // copied.
            if (!isFresh) copy.markAsOriginal();
            AtomicFile.write(copy.path.resolve(ADOPTED), copy.fingerprint());
            return Optional.of(copy.nodeId);
        }
    }

    private void renameWithNodeId(String subdirectory) {
        Path from = path.resolve(subdirectory);
        if (!Files.exists(from)) return;
        Path to = path.resolve(subdirectory + ".of-" + nodeId);
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.fsync(path);
        } catch (IOException failure) {
            throw new DataDirectoryException(
                    "cannot rename "
                            + from
                            + " to "
                            + to
                            + " ("
                            + IoErrors.describe(failure)
                            + "); move it out of the data directory manually",
                    failure);
        }
    }

    public Path path() {
        return path;
    }

    public NodeId nodeId() {
        return nodeId;
    }

    /**
     * Returns whether this directory is a copy (made with {@code cp} or restored from a backup) on
     * which {@link #markAsOriginal} has not been called.
     */
    public boolean isCopy() {
        return readFingerprint(FINGERPRINT)
                .filter(written -> !Arrays.equals(written, fingerprint()))
                .isPresent();
    }

    /** Records the current fingerprint, so that this directory no longer counts as a copy. */
    public void markAsOriginal() {
        byte[] fingerprint = fingerprint();
        if (readFingerprint(FINGERPRINT)
                .filter(written -> Arrays.equals(written, fingerprint))
                .isEmpty()) {
            AtomicFile.write(path.resolve(FINGERPRINT), fingerprint);
        }
    }

    private Optional<byte[]> readFingerprint(String file) {
        return AtomicFile.read(path.resolve(file));
    }

    /**
     * Returns the fingerprint of the id file. A copied file has a different inode or, if the inode
     * numbers coincide, a different change time.
     */
    private byte[] fingerprint() {
        Path file = path.resolve(NODE_ID);
        try {
            Object fingerprint =
                    file.getFileSystem().supportedFileAttributeViews().contains("unix")
                            ? Files.getAttribute(file, "unix:ino")
                                    + " "
                                    + Files.getAttribute(file, "unix:ctime")
                            : Files.readAttributes(file, BasicFileAttributes.class).creationTime();
            return (fingerprint + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot read " + file + ": " + IoErrors.describe(failure, file), failure);
        }
    }

    /** Resolves a name against this directory. */
    public Path resolve(String name) {
        return path.resolve(name);
    }

    /** Releases the lock. */
    @Override
    public void close() {
        try {
            lockChannel.close();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot release the lock of " + path, failure);
        }
    }

    private static void create(Path path) {
        try {
            // A directory with an id is already durable. Skipping the fsync avoids needing read
            // access to the parent.
            if (!Files.isDirectory(path) || !Files.exists(path.resolve(NODE_ID))) {
                AtomicFile.makePrivateDirectory(path);
            }
        } catch (FileAlreadyExistsException file) {
            throw new DataDirectoryException(
                    "the data directory " + path + " is a file; specify a directory", file);
        } catch (IOException failure) {
            throw new DataDirectoryException(
                    "cannot create the data directory "
                            + path
                            + ": "
                            + IoErrors.describe(failure, path),
                    failure);
        }
        if (!Files.isWritable(path)) {
            throw new DataDirectoryException(
                    "the data directory " + path + " is not writable by the current user", null);
        }
    }

    private static FileChannel lock(Path path) {
        FileChannel channel;
        try {
            channel =
                    FileChannel.open(
                            path.resolve(LOCK),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
        } catch (IOException failure) {
            throw new DataDirectoryException(
                    "cannot write to the data directory "
                            + path
                            + ": "
                            + IoErrors.describe(failure, path),
                    failure);
        }
        DataDirectoryException lockFailure;
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) return channel;
            lockFailure =
                    new DataDirectoryException(
                            "the data directory "
                                    + path
                                    + " is in use by another process; stop that process or specify"
                                    + " another directory",
                            null);
        } catch (OverlappingFileLockException alreadyLocked) {
            lockFailure =
                    new DataDirectoryException(
                            "the data directory " + path + " is already in use by this process",
                            alreadyLocked);
        } catch (IOException failure) {
            lockFailure =
                    new DataDirectoryException(
                            "cannot lock the data directory "
                                    + path
                                    + ": "
                                    + IoErrors.describe(failure, path),
                            failure);
        }
        closeQuietly(channel, lockFailure);
        throw lockFailure;
    }

    private static void rejectForeignFiles(Path path) {
        try (Stream<Path> files = Files.list(path)) {
            Optional<String> foreign =
                    files.map(file -> file.getFileName().toString())
                            .filter(name ->
                                    !name.startsWith(".")
                                            && !name.equals("lost+found")
                                            && !name.equals(SNAPSHOT_ROOT)
                                            && !name.startsWith(LOCK)
                                            && !name.startsWith(NODE_ID))
                            .sorted()
                            .findFirst();
            if (foreign.isPresent()) {
                throw new DataDirectoryException(
                        "the data directory "
                                + path
                                + " contains files that Lynse did not create ("
                                + foreign.get()
                                + ") and has no "
                                + NODE_ID
                                + "; specify an empty directory",
                        null);
            }
        } catch (IOException failure) {
            throw new DataDirectoryException(
                    "cannot list the data directory "
                            + path
                            + ": "
                            + IoErrors.describe(failure, path),
                    failure);
        }
    }

    private static Optional<byte[]> readId(Path path) {
        return AtomicFile.read(path.resolve(NODE_ID));
    }

    /** Parses the id file. The checksum is optional, because older versions did not write one. */
    private static NodeId parse(Path path, byte[] content) {
        String[] words = new String(content, StandardCharsets.UTF_8).strip().split(" ", -1);
        try {
            String id = UUID.fromString(words[0]).toString();
            // UUID.fromString also accepts truncated ids, which would silently change the node's
            // identity.
            if (!id.equals(words[0])
                    || words.length > 2
                    || words.length == 2 && !words[1].equals(Checksums.crc32cHex(id))) {
                throw new IllegalArgumentException("invalid node id or checksum");
            }
            return new NodeId(id);
        } catch (IllegalArgumentException invalid) {
            throw new DataDirectoryException(
                    "the file "
                            + path.resolve(NODE_ID)
                            + " does not contain a valid node id; restore the id from the cluster"
                            + " metadata, which lists all member ids, or keep this directory and"
                            + " start with a new one",
                    invalid);
        }
    }

    private static NodeId newId(Path path) {
        var id = new NodeId(UUID.randomUUID().toString());
        AtomicFile.write(
                path.resolve(NODE_ID),
                (id.value() + " " + Checksums.crc32cHex(id.value()) + "\n")
                        .getBytes(StandardCharsets.UTF_8));
        return id;
    }

    private static void closeQuietly(FileChannel channel, @Nullable Exception cause) {
        try {
            channel.close();
        } catch (IOException failure) {
            if (cause != null) cause.addSuppressed(failure);
        }
    }
}
