package io.lynse.storage.snapshot;

import io.lynse.storage.directory.AtomicFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Recursive operations on directories. */
final class FileTrees {

    private FileTrees() {}

    /**
     * Lists all descendants, parents before children. Returns an empty list if the directory does
     * not exist.
     */
    static List<Path> descendants(Path root) throws IOException {
        if (!Files.isDirectory(root)) return List.of();
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(path -> !path.equals(root)).toList();
        }
    }

    /**
     * Deletes a file, or a directory with its contents. Does nothing if the path does not exist.
     */
    static void delete(Path root) throws IOException {
        if (!Files.exists(root)) return;
        for (Path path : descendants(root).reversed()) Files.deleteIfExists(path);
        Files.deleteIfExists(root);
    }

    /** Fsyncs a directory and all its subdirectories. File contents are not synced. */
    static void syncDirectories(Path root) throws IOException {
        List<Path> directories =
                descendants(root).stream()
                        .filter(Files::isDirectory)
                        .sorted(Comparator.comparing(Path::getNameCount).reversed())
                        .toList();
        for (Path each : directories) AtomicFile.syncDirectory(each);
        AtomicFile.syncDirectory(root);
    }
}
