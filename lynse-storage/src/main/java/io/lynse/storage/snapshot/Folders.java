package io.lynse.storage.snapshot;

import io.lynse.storage.directory.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Recursive operations on directories. */
final class Folders {

    private Folders() {}

    /** Lists all descendants, parents before children. Returns an empty list if the directory does not exist. */
    static List<Path> below(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) return List.of();
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(path -> !path.equals(folder)).toList();
        }
    }

    /** Deletes a file, or a directory with its contents. Does nothing if the path does not exist. */
    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) return;
        for (Path path : below(folder).reversed()) Files.deleteIfExists(path);
        Files.deleteIfExists(folder);
    }

    /** Fsyncs a directory and all its subdirectories. File contents are not synced. */
    static void forceNames(Path folder) throws IOException {
        List<Path> folders = below(folder).stream().filter(Files::isDirectory).sorted(Comparator.comparing(Path::getNameCount).reversed()).toList();
        for (Path each : folders) AtomicFile.forceDirectory(each);
        AtomicFile.forceDirectory(folder);
    }
}
