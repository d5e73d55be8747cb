package io.lynse.streams.remote;

import io.lynse.query.source.ScanWait;
import io.lynse.streams.remote.CacheSpace.CacheFile;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The fetched ranges of one segment. They are appended to one data file of the cache, and their
 * positions are on the heap. The file can be evicted at any time, so a reader must be able to use
 * the store instead. Thread-safe.
 */
final class CachedRanges {
    private static final int FILE_HEAP_BYTES = 512;
    private static final int RANGE_HEAP_BYTES = 160;

    /**
     * @param written completes with false if the range was not fetched
     */
    private record StoredRange(
            ByteRange range, CacheFile file, long position, CompletableFuture<Boolean> written) {}

    private final SegmentCache cache;
    private final CacheSpace space;
    private final SegmentObject object;

    // The monitor of the space guards these fields.
    private final NavigableMap<Long, StoredRange> byOffset = new TreeMap<>();
    private final BitSet consumedChunks = new BitSet(0);
    private @Nullable CacheFile file;
    private long fileBytes;
    private boolean closed;

    CachedRanges(SegmentCache cache, SegmentObject object) {
        this.cache = cache;
        this.object = object;
        space = cache.space;
    }

    /**
     * Reads a range without verifying it. Waits if the range is being fetched.
     *
     * @return false if the range is not cached
     */
    boolean read(ByteRange wanted, byte[] into) {
        StoredRange stored;
        synchronized (space) {
            stored = find(wanted);
            if (stored == null) return false;
            space.touch(stored.file);
        }
        if (!ScanWait.await(stored.written)) return false;
        try {
            long position = stored.position + wanted.offset() - stored.range.offset();
            stored.file.input.read(position, into, wanted.bytes());
            return true;
        } catch (IOException | CorruptSegmentException evictedOrUnreadable) {
            space.remove(stored.file);
            return false;
        }
    }

    private @Nullable StoredRange find(ByteRange wanted) {
        Map.Entry<Long, StoredRange> entry = byOffset.floorEntry(wanted.offset());
        return entry != null && entry.getValue().range.contains(wanted) ? entry.getValue() : null;
    }

    /** Returns the requests that {@link #fetch} would send. */
    List<ByteRange> plan(List<ByteRange> wanted, int gapBytesMax) {
        synchronized (space) {
            return RangeRequests.coalesce(
                    wanted.stream().filter(range -> find(range) == null).toList(), gapBytesMax);
        }
    }

    /**
     * Starts to fetch the ranges that are neither cached nor being fetched, in parallel.
     *
     * @param abandoned is tested before each request, which is not sent if the result is true
     * @return false if the cache has no room
     */
    boolean fetch(List<ByteRange> wanted, int gapBytesMax, BooleanSupplier abandoned) {
        synchronized (space) {
            // Failed requests leave holes, which must not fill the cache during an outage.
            if (fileBytes > object.description().bytes()) clear();
            List<ByteRange> requests = plan(wanted, gapBytesMax);
            if (requests.isEmpty()) return true;
            CacheFile target = reserve(requests);
            if (target == null) return false;
            for (ByteRange range : requests) {
                var stored = new StoredRange(range, target, fileBytes, new CompletableFuture<>());
                fileBytes += range.bytes();
                byOffset.subMap(range.offset(), range.end()).clear(); // ranges in its gaps
                byOffset.put(range.offset(), stored);
                var _ =
                        cache.start(() -> download(stored, abandoned))
                                .whenComplete((done, failure) -> finish(stored, done, failure));
            }
            return true;
        }
    }

    private @Nullable CacheFile reserve(List<ByteRange> requests) {
        if (closed) return null;
        long bytes = requests.stream().mapToLong(ByteRange::bytes).sum();
        long heapBytes = (long) RANGE_HEAP_BYTES * requests.size();
        CacheFile existing = file;
        if (existing != null) return space.grow(existing, bytes, heapBytes) ? existing : null;
        var created = new CacheFile(cache.newPath(), this::onRemoval);
        if (!space.grow(created, bytes, FILE_HEAP_BYTES + heapBytes)) return null;
        try {
            // Downloads only open the file, so they cannot create it again after its deletion.
            cache.createDirectory();
            Files.createFile(created.path);
        } catch (IOException failure) {
            SegmentCache.logWriteFailure(created.path, failure);
            space.remove(created);
            return null;
        }
        file = created;
        return created;
    }

    private void onRemoval() {
        file = null;
        fileBytes = 0;
        byOffset.clear();
        consumedChunks.clear();
    }

    private boolean download(StoredRange stored, BooleanSupplier abandoned) {
        cache.rangeRequests.acquireUninterruptibly();
        try (FileChannel out = FileChannel.open(stored.file.path, StandardOpenOption.WRITE)) {
            if (abandoned.getAsBoolean() || Thread.currentThread().isInterrupted()) return false;
            out.position(stored.position);
            cache.downloads.copy(object, stored.range, piece -> SegmentDownloads.write(out, piece));
            return true;
        } catch (IOException | UncheckedIOException failure) {
            if (!(failure instanceof NoSuchFileException))
                SegmentCache.logWriteFailure(stored.file.path, failure);
            space.remove(stored.file);
            return false;
        } finally {
            cache.rangeRequests.release();
        }
    }

    private void finish(StoredRange stored, @Nullable Boolean done, @Nullable Throwable failure) {
        boolean written = Boolean.TRUE.equals(done);
        synchronized (space) {
            space.onWritten(stored.file, stored.range.bytes());
            if (!written) byOffset.remove(stored.range.offset(), stored);
        }
        if (failure != null) stored.written.completeExceptionally(failure);
        else stored.written.complete(written);
    }

    /** Records that a query has read most bytes of a chunk. */
    void onConsumed(int chunk) {
        synchronized (space) {
            consumedChunks.set(chunk);
        }
    }

    /**
     * Returns whether the two chunks on one side of this one were consumed. That reveals an export,
     * each page of which is a short query of its own.
     */
    boolean continuesSequence(int chunk) {
        synchronized (space) {
            return (consumedChunks.get(chunk + 1) && consumedChunks.get(chunk + 2))
                    || (chunk >= 2
                            && consumedChunks.get(chunk - 1)
                            && consumedChunks.get(chunk - 2));
        }
    }

    /** Deletes the ranges. */
    void clear() {
        synchronized (space) {
            if (file != null) space.remove(file);
        }
    }

    /** Deletes the ranges, and prevents further fetches. */
    void close() {
        synchronized (space) {
            closed = true;
            clear();
        }
    }
}
