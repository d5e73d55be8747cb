package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.query.source.ScanWait;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.remote.CacheSpace.CacheFile;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout.ChunkPart;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.LocalSegmentInput;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Creates, opens and deletes the {@link IndexFile} of one remote segment. Thread-safe.
 *
 * <p>The file counts toward the cache's size, but it is in the replica's own directory. It
 * therefore survives a restart, and is deleted with the replica. A release that does not know the
 * file deletes it as unreferenced, so it cannot outlive deleted events after a rollback.
 */
final class LocalIndex {
    private static final Logger log = LoggerFactory.getLogger(LocalIndex.class);

    /** A rebuild reads several filters per chunk, so it includes only short gaps. */
    private static final int REBUILD_GAP_BYTES_MAX = 16 << 10;

    private final SegmentCache cache;
    private final CacheSpace space;
    private final StreamDirectory directory;
    private final SegmentObject object;
    private final long arrivalMillis;

    // The monitor of the space guards these fields. The file is incomplete while a build runs.
    private @Nullable CacheFile file;
    private @Nullable IndexFile opened;
    // Opening records the escape markers in the chunk index, so a reloaded index opens the file
    // again.
    private @Nullable WeakReference<SegmentIndex> openedFor;
    private CompletableFuture<?> build = CompletableFuture.completedFuture(true);
    private long expectedBytes;
    private boolean closed;

    /** Adopts the file of an earlier process, or deletes it if the cache has no room. */
    LocalIndex(
            SegmentCache cache,
            StreamDirectory directory,
            SegmentObject object,
            long arrivalMillis) {
        this.cache = cache;
        this.directory = directory;
        this.object = object;
        this.arrivalMillis = arrivalMillis;
        space = cache.space;
        expectedBytes = object.description().bytes() / 8;
        directory.retain(IndexFile.nameOf(object));
        try {
            if (!isUseful() || !Files.exists(path())) return;
            if (reserve(Files.size(path()), /* exists= */ true) == null) Files.delete(path());
        } catch (IOException failure) {
            SegmentCache.logWriteFailure(path(), failure);
        }
    }

    private Path path() {
        return directory.resolve(IndexFile.nameOf(object));
    }

    /** Returns false for a segment that is always downloaded, because it is small. */
    private boolean isUseful() {
        return RangeRequests.beatDownload(
                RangeRequests.REQUEST_BYTES, object.description().bytes());
    }

    private @Nullable CacheFile reserve(long bytes, boolean exists) {
        synchronized (space) {
            expectedBytes = bytes;
            var created = new CacheFile(path(), this::onRemoval);
            if (closed || !space.addIndex(created, bytes, arrivalMillis, exists)) return null;
            file = created;
            return created;
        }
    }

    private void onRemoval() {
        file = null;
        opened = null;
    }

    /** Waits for a running build, and returns the complete file or null. */
    private @Nullable CacheFile awaitFile() {
        while (true) {
            CompletableFuture<?> running;
            synchronized (space) {
                if (build.isDone()) return file;
                running = build;
            }
            ScanWait.await(running);
        }
    }

    /** Returns the segment's chunk index, or null if there is no intact file. */
    @Nullable SegmentIndex readSegmentIndex() {
        CacheFile current = awaitFile();
        if (current == null) return null;
        try {
            return IndexFile.readSegmentIndex(object, current.input);
        } catch (IOException | CorruptSegmentException failure) {
            discard(current, failure);
            return null;
        }
    }

    /** Returns null if there is no intact file. */
    @Nullable IndexFile open(SegmentIndex index) {
        CacheFile current = awaitFile();
        if (current == null) return null;
        synchronized (space) {
            if (opened != null && openedFor != null && openedFor.refersTo(index)) return opened;
        }
        try {
            IndexFile read = IndexFile.open(object, index, current.input);
            synchronized (space) {
                if (current.equals(file)) {
                    opened = read;
                    openedFor = new WeakReference<>(index);
                }
            }
            return read;
        } catch (IOException | CorruptSegmentException failure) {
            discard(current, failure);
            return null;
        }
    }

    /** Deletes a file that a query has failed to read, unless it was evicted. */
    void discard(IndexFile unreadable, Exception cause) {
        synchronized (space) {
            if (file != null && unreadable.isReadFrom(file.input)) discard(file, cause);
        }
    }

    private void discard(CacheFile unreadable, Exception cause) {
        synchronized (space) {
            if (!unreadable.equals(file) || Thread.currentThread().isInterrupted()) return;
            space.remove(unreadable);
        }
        log.atWarn()
                .addKeyValue("path", unreadable.path)
                .addKeyValue("reason", cause.toString())
                .log("deleted an unreadable segment index; it is rebuilt from the object store");
    }

    private boolean hasRoom() {
        return isUseful() && !closed && space.hasRoomForIndex(expectedBytes, arrivalMillis);
    }

    /** Starts to copy the index from the file that was uploaded, and then runs the callback. */
    void keep(Path segment, Runnable onDone) {
        synchronized (space) {
            if (file == null && hasRoom()) {
                build =
                        cache.startIndexing(() -> copyFrom(segment, null))
                                .whenComplete((_, _) -> onDone.run());
                return;
            }
        }
        onDone.run();
    }

    /** Starts to copy the index from a download, unless the file exists and is complete. */
    void onDownloaded(Path segment, SegmentIndex index) {
        synchronized (space) {
            if (!build.isDone() || (file != null && (opened == null || opened.hasEscapes())))
                return;
            if (file != null || hasRoom())
                build = cache.startIndexing(() -> copyFrom(segment, index));
        }
    }

    private void copyFrom(Path segment, @Nullable SegmentIndex known) {
        try (var input = new LocalSegmentInput(segment)) {
            SegmentIndex index =
                    known != null ? known : SegmentIndex.read(input, object.description());
            write(index, input, /* findsEscapes= */ true);
            if (known == null) index.evictDirectories(input);
        } catch (IOException
                | UncheckedIOException
                | CorruptSegmentException
                | LynseException failure) {
            // The cache can evict a download at any time.
            if (Files.exists(segment)) SegmentCache.logWriteFailure(path(), failure);
        }
    }

    /** Returns whether the cache has room, and ranges cost fewer bytes than a download. */
    boolean canRebuild() {
        SegmentDescription segment = object.description();
        synchronized (space) {
            return hasRoom()
                    && segment.bytes() >= (long) segment.chunks() * RangeRequests.REQUEST_BYTES;
        }
    }

    /**
     * Rebuilds a missing file with range requests, and opens it. Returns null if that is not
     * possible. The rebuild is completed even if the query times out, so a retry continues.
     *
     * @throws LynseException Unavailable if the store fails
     */
    @Nullable IndexFile rebuild(SegmentIndex index, CachedRanges ranges) {
        CompletableFuture<?> started;
        synchronized (space) {
            if (build.isDone() && file == null && canRebuild())
                build = cache.start(() -> fetch(index, ranges));
            started = build;
        }
        ScanWait.await(started);
        return open(index);
    }

    private boolean fetch(SegmentIndex index, CachedRanges ranges) {
        var input =
                new ForwardingInput(
                        cache.downloads.locate(object),
                        object,
                        (range, into) -> {
                            if (!ranges.read(range, into))
                                throw new IOException("the segment cache has no room");
                        });
        try {
            var directories =
                    IntStream.range(0, index.chunkCount()).mapToObj(index::directory).toList();
            if (!ranges.fetch(directories, REBUILD_GAP_BYTES_MAX, () -> false)) return false;
            var parts = new ArrayList<ByteRange>();
            for (int chunk = 0; chunk < index.chunkCount(); chunk++) {
                for (ChunkPart part : index.layout(chunk, input).parts())
                    if (part.indexed()) parts.add(part.range());
            }
            if (index.labels().bytes() > 0) parts.add(index.labels());
            if (!ranges.fetch(parts, REBUILD_GAP_BYTES_MAX, () -> false)) return false;
            boolean written = write(index, input, /* findsEscapes= */ false);
            if (written) cache.indexRebuilds.increment();
            return written;
        } catch (IOException | UncheckedIOException | CorruptSegmentException failure) {
            // The query downloads the segment instead, which reports a corrupt object.
            ranges.clear();
            SegmentCache.logWriteFailure(path(), failure);
            return false;
        }
    }

    /** Replaces the file. Returns false if the cache has no room. */
    private boolean write(SegmentIndex index, SegmentInput segment, boolean findsEscapes)
            throws IOException {
        long bytes = IndexFile.length(object, index, segment);
        CacheFile target;
        FileChannel channel;
        // The monitor ensures that no file is created after the segment was closed.
        synchronized (space) {
            if (file != null) space.remove(file);
            target = reserve(bytes, /* exists= */ false);
            if (target == null) return false;
            try {
                channel =
                        FileChannel.open(
                                path(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            } catch (IOException failure) {
                space.remove(target);
                throw failure;
            }
        }
        boolean written = false;
        try (channel) {
            IndexFile.write(object, index, segment, findsEscapes, channel);
            written = true;
        } finally {
            space.onWritten(target, bytes);
            if (!written) space.remove(target);
        }
        return true;
    }

    /** Deletes the file, unless the replica is closing. */
    void close() {
        synchronized (space) {
            if (closed) return;
            closed = true;
            if (file != null) space.forget(file);
        }
        directory.release(IndexFile.nameOf(object));
    }
}
