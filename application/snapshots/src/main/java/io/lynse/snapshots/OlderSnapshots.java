package io.lynse.snapshots;

import io.lynse.error.LynseException;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the snapshots and exports of a collection that were begun before a time. A manifest names
 * no database, so the result includes collections of the same name in other databases.
 */
final class OlderSnapshots extends SimpleFileVisitor<Path> {
    private final String collection;
    private final Instant before;
    private final List<String> found = new ArrayList<>();

    private OlderSnapshots(String collection, Instant before) {
        this.collection = collection;
        this.before = before;
    }

    /** Returns the sorted paths of their directories. */
    static List<String> find(Path root, String collection, Instant before) throws IOException {
        var search = new OlderSnapshots(collection, before);
        if (Files.exists(root)) Files.walkFileTree(root.toRealPath(), search);
        return search.found.stream().sorted().toList();
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
        for (String name : List.of(SnapshotManifest.FILE, ExportFiles.MANIFEST)) {
            if (Files.exists(directory.resolve(name))
                    && matches(directory, name, attributes.creationTime().toInstant()))
                found.add(directory.toString());
        }
        return FileVisitResult.CONTINUE;
    }

    private boolean matches(Path directory, String file, Instant created) {
        try {
            // A moved directory can be newer than its files.
            if (created.isAfter(before)
                    && Files.getLastModifiedTime(directory.resolve(file))
                            .toInstant()
                            .isAfter(before)) return false;
            var manifest =
                    ManifestObject.read(
                            new SnapshotLocation(
                                    new SnapshotRoot(directory), "snapshot", file, directory),
                            file);
            return file.equals(ExportFiles.MANIFEST)
                    ? manifest.text("collection_name").equals(collection)
                    : manifest.objects("collections").stream()
                            .anyMatch(each -> each.text("name").equals(collection));
        } catch (IOException | LynseException unreadable) {
            return true; // The data files may still have the rows.
        }
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
        if (failure instanceof NoSuchFileException || file.endsWith("lost+found"))
            return FileVisitResult.CONTINUE;
        throw failure;
    }
}
