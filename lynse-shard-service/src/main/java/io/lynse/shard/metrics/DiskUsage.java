package io.lynse.shard.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures the total size of the files in a directory tree. An instance measures one data directory
 * repeatedly. If its collections have many files, their size is cached, so that the walks take a
 * constant share of the time. Thread-safe.
 */
public final class DiskUsage {

    static final int UNCACHED_FILES_MAX = 1_000;
    private static final Duration CACHE_TIME_MIN = Duration.ofMinutes(1);
    private static final Duration CACHE_TIME_PER_FILE = Duration.ofMillis(4);

    private final Path dataDirectory;
    private final Path collections;
    private final LongSupplier nanos;

    @GuardedBy("this")
    private long collectionBytes;

    @GuardedBy("this")
    private long expiryNanos;

    public DiskUsage(Path dataDirectory) {
        this(dataDirectory, System::nanoTime);
    }

    DiskUsage(Path dataDirectory, LongSupplier nanos) {
        this.dataDirectory = dataDirectory;
        this.nanos = nanos;
        collections = dataDirectory.resolve("collections");
        expiryNanos = nanos.getAsLong();
    }

    public long totalBytes() {
        return walk(dataDirectory, collections).bytes + collectionBytes();
    }

    synchronized long collectionBytes() {
        if (nanos.getAsLong() - expiryNanos < 0) return collectionBytes;
        SizeVisitor size = walk(collections, null);
        collectionBytes = size.bytes;
        if (size.files > UNCACHED_FILES_MAX) {
            expiryNanos =
                    nanos.getAsLong()
                            + Math.max(
                                    CACHE_TIME_MIN.toNanos(),
                                    size.files * CACHE_TIME_PER_FILE.toNanos());
        }
        return collectionBytes;
    }

    /**
     * Returns the size in bytes, or 0 if the directory does not exist. A file or subdirectory that
     * is unreadable, or is deleted during the walk, counts as 0.
     */
    public static long bytes(Path directory) {
        return walk(directory, null).bytes;
    }

    private static SizeVisitor walk(Path directory, @Nullable Path skipped) {
        var visitor = new SizeVisitor(skipped);
        try {
            Files.walkFileTree(directory, visitor);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected); // the visitor never throws
        }
        return visitor;
    }

    /** Sums file sizes and skips errors. {@link Files#walk} would abort at the first error. */
    private static final class SizeVisitor extends SimpleFileVisitor<Path> {
        private final @Nullable Path skipped;
        private long bytes;
        private long files;

        SizeVisitor(@Nullable Path skipped) {
            this.skipped = skipped;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return directory.equals(skipped)
                    ? FileVisitResult.SKIP_SUBTREE
                    : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) bytes += attributes.size();
            files++;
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
