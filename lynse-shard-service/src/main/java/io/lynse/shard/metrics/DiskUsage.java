package io.lynse.shard.metrics;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/** Measures the total size of the files in a directory tree. */
public final class DiskUsage {

    private DiskUsage() {}

    /**
     * Returns the size in bytes, or 0 if the directory does not exist. A file or subdirectory that
     * is unreadable, or is deleted during the walk, counts as 0.
     */
    public static long bytes(Path directory) {
        var visitor = new SizeVisitor();
        try {
            Files.walkFileTree(directory, visitor);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected); // the visitor never throws
        }
        return visitor.bytes;
    }

    /** Sums file sizes and skips errors. {@link Files#walk} would abort at the first error. */
    private static final class SizeVisitor extends SimpleFileVisitor<Path> {
        private long bytes;

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) bytes += attributes.size();
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) {
            return FileVisitResult.CONTINUE;
        }
    }
}
