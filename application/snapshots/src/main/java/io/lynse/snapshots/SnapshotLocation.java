package io.lynse.snapshots;

import io.lynse.error.LynseException;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The directory of one snapshot or export.
 *
 * @param kind {@code snapshot} or {@code export}
 * @param given the path as the client sent it
 * @param path the resolved path, which lies below the root
 * @param guard wraps each data file that is written
 */
public record SnapshotLocation(
        SnapshotRoot root,
        String kind,
        String given,
        Path path,
        UnaryOperator<OutputStream> guard) {
    SnapshotLocation(SnapshotRoot root, String kind, String given, Path path) {
        this(root, kind, given, path, UnaryOperator.identity());
    }

    /** Returns this location with another wrapper for its data files. */
    public SnapshotLocation withGuard(UnaryOperator<OutputStream> other) {
        return new SnapshotLocation(root, kind, given, path, other);
    }

    /** Returns the name of the request field that holds the path. */
    public String field() {
        return kind + "_path";
    }

    void requireAbsent() {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw invalid(kind + " target already exists: " + given);
        }
    }

    void requireDirectory() {
        if (Files.isDirectory(path)) return;
        if (Files.exists(path)) throw invalid(kind + " path is not a directory: " + given);
        throw invalid(
                ("%s path does not exist: %s. In a cluster, the files are on the coordinator or"
                     + " node that was the leader when they were written, unless --snapshot-root"
                     + " (%s) is shared storage.")
                        .formatted(kind, given, root));
    }

    /** Returns an existing regular file of this directory. Its name may come from a manifest. */
    public Path file(String name) {
        Path file = root.confine(field(), path, name, "a file of " + given);
        if (!Files.isRegularFile(file)) throw unusable(name, "the file is missing");
        return file;
    }

    /**
     * Returns the error for a source that cannot be loaded.
     *
     * @param where a file name, and the line if there is one
     */
    LynseException unusable(String where, String reason) {
        return invalid("cannot read the " + kind + " " + given + ": " + where + ": " + reason);
    }

    LynseException invalid(String reason) {
        return SnapshotRoot.invalid(field(), reason);
    }
}
