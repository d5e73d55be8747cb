package io.lynse.snapshots;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.Names;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The directory below which all snapshots and exports must lie. It is created on first use. */
public final class SnapshotRoot {
    static final String LIMITED_KEYS = "limited-keys";

    private final Path root;
    private final SnapshotOwner owner;

    public SnapshotRoot(Path root) {
        this(root, SnapshotOwner.UNLIMITED_KEYS);
    }

    private SnapshotRoot(Path root, SnapshotOwner owner) {
        this.root = root.toAbsolutePath().normalize();
        this.owner = owner;
    }

    public SnapshotOwner owner() {
        return owner;
    }

    /** Returns the root for the limited keys of a database, which must not reach other files. */
    public SnapshotRoot forLimitedKeys(String database) {
        return new SnapshotRoot(
                root.resolve(LIMITED_KEYS).resolve(Names.database(database)),
                SnapshotOwner.of(database));
    }

    /** Returns the root for the keys that reach a collection, but not its whole database. */
    public SnapshotRoot forLimitedKeys(CollectionName name) {
        return new SnapshotRoot(root.resolve(directoryOf(name)), SnapshotOwner.of(name));
    }

    static Path directoryOf(CollectionName name) {
        return Path.of("limited-collections", name.database(), directoryOf(name.collection()));
    }

    /** A name can be too long for a directory, or have letters that the file system lacks. */
    private static String directoryOf(String collection) {
        if (collection.matches("[A-Za-z0-9._-]{1,128}")) return collection;
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(collection.getBytes(StandardCharsets.UTF_8));
            return "sha256=" + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java runtime provides SHA-256", missing);
        }
    }

    /**
     * Resolves a path from a request. The path need not exist.
     *
     * @param kind {@code snapshot} or {@code export}
     * @throws LynseException InvalidArgument if the path does not lie below the root
     */
    public SnapshotLocation locate(String kind, String given) {
        String field = kind + "_path";
        if (given.isBlank()) throw invalid(field, field + " cannot be empty");
        return new SnapshotLocation(this, kind, given, confine(field, root, given, field));
    }

    /**
     * Resolves a path against a directory, and returns it without symbolic links.
     *
     * @param subject what the error message calls the path
     */
    Path confine(String field, Path directory, String given, String subject) {
        String rule = " must lie below --snapshot-root (" + root + "): " + given;
        try {
            Path realRoot = withoutLinks(root);
            Path path = withoutLinks(directory.resolve(given).normalize());
            if (path.startsWith(realRoot) && !path.equals(realRoot)) return path;
            throw invalid(field, subject + rule);
        } catch (InvalidPathException | IOException unresolvable) {
            throw invalid(field, subject + " is not a valid path or is a broken link, and" + rule);
        }
    }

    /** Resolves the links in the part of the path that exists. */
    private static Path withoutLinks(Path path) throws IOException {
        Path existing = path;
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
            if (existing == null) return path;
        }
        return existing.toRealPath().resolve(existing.relativize(path));
    }

    static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, "Invalid argument: " + reason));
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
