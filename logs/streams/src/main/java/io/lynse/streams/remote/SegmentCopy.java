package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.query.source.ScanWait;
import io.lynse.streams.remote.CacheSpace.CacheFile;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentIndex.ChunkBytes;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The copy of a whole segment in the cache, if there is one. A reader pins it for one chunk.
 * Thread-safe.
 */
final class SegmentCopy {
    private final SegmentCache cache;
    private final CacheSpace space;
    private final SegmentObject object;
    private @Nullable Download current;
    private boolean closed;

    SegmentCopy(SegmentCache cache, SegmentObject object) {
        this.cache = cache;
        this.object = object;
        space = cache.space;
    }

    /** Returns the pinned copy, or null if there is none. Waits for a running download. */
    @Nullable ChunkBytes pinIfPresent() {
        Download download;
        synchronized (space) {
            download = current;
            if (download == null) return null;
            space.pin(download.file);
        }
        cache.hits.increment();
        return download.await();
    }

    /**
     * Returns the pinned copy, and downloads it if necessary. Returns null if it does not fit. A
     * query downloads a segment only once, so concurrent scans that evict each other's segments do
     * not transfer them for each chunk.
     *
     * @param downloaded whether the query has downloaded the segment; this method sets it
     * @param onDownloaded receives the verified file of a download that this call starts
     */
    @Nullable ChunkBytes pin(AtomicBoolean downloaded, Consumer<Path> onDownloaded) {
        Download download;
        synchronized (space) {
            download = current;
            if (download != null) {
                cache.hits.increment();
            } else {
                if (closed || downloaded.get()) return null;
                var file = new CacheFile(cache.newPath(), () -> current = null);
                if (!space.grow(file, object.description().bytes(), 0)) return null;
                downloaded.set(true);
                cache.misses.increment();
                space.pin(file); // until the download ends
                download = new Download(file, onDownloaded);
                current = download;
            }
            space.pin(download.file);
        }
        try {
            return download.await();
        } catch (LynseException failure) {
            downloaded.set(false); // a retry may download the segment
            throw failure;
        }
    }

    /** Deletes the copy as soon as no reader pins it, and prevents further downloads. */
    void close() {
        synchronized (space) {
            closed = true;
            if (current != null) space.remove(current.file);
        }
    }

    private final class Download implements ChunkBytes {
        final CacheFile file;
        final CompletableFuture<Boolean> written;

        Download(CacheFile file, Consumer<Path> onDownloaded) {
            this.file = file;
            written = cache.start(() -> run(onDownloaded));
        }

        private boolean run(Consumer<Path> onDownloaded) {
            boolean cached = false;
            try {
                cache.createDirectory();
                cache.downloads.copy(object, file.path);
                cached = true;
                onDownloaded.accept(file.path);
            } catch (IOException | UncheckedIOException failure) {
                SegmentCache.logWriteFailure(file.path, failure);
            } finally {
                if (!cached) space.remove(file);
                space.onWritten(file, object.description().bytes());
                release();
            }
            return cached;
        }

        /** Returns null, and releases the caller's pin, if the file could not be written. */
        @Nullable ChunkBytes await() {
            boolean cached = false;
            try {
                cached = ScanWait.await(written);
                return cached ? this : null;
            } finally {
                if (!cached) release();
            }
        }

        @Override
        public SegmentInput input() {
            return file.input;
        }

        @Override
        public RuntimeException onCorruption(CorruptSegmentException corruption) {
            space.remove(file);
            return SegmentCache.unavailable(
                    corruption.getMessage()
                            + ". It was removed from the segment cache; retry the query",
                    corruption);
        }

        @Override
        public void release() {
            space.unpin(file);
        }
    }
}
