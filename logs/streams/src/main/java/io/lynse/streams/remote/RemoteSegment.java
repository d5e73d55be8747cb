package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.ScanWait;
import io.lynse.query.source.SegmentSummary;
import io.lynse.query.source.SummarizedSegment;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A segment of a remote block. Its chunk index is read on first use and then stays on the heap, so
 * a query downloads the segment only if it opens one of the chunks. Thread-safe.
 */
public final class RemoteSegment implements SummarizedSegment {
    private static final int PARALLEL_INDEX_READS = 16;

    private final SegmentCache cache;
    private final SegmentObject object;
    private @Nullable CompletableFuture<SegmentIndex> index;
    private volatile boolean expired;

    /** Does no I/O. */
    public RemoteSegment(SegmentCache cache, SegmentObject object) {
        this.cache = cache;
        this.object = object;
    }

    public SegmentObject object() {
        return object;
    }

    /**
     * Returns the chunks of the segments, for one query.
     *
     * @throws LynseException Unavailable if an index cannot be read
     */
    public static List<EventChunk> chunks(List<RemoteSegment> segments) {
        var chunks = new ArrayList<EventChunk>();
        var indexes = new ArrayList<CompletableFuture<SegmentIndex>>();
        for (int next = 0; next < segments.size(); next++) {
            while (indexes.size() < Math.min(segments.size(), next + PARALLEL_INDEX_READS))
                indexes.add(segments.get(indexes.size()).index());
            RemoteSegment segment = segments.get(next);
            chunks.addAll(
                    ScanWait.await(indexes.get(next))
                            .chunks(segment.new Locator(/* keepsFrames= */ true)));
        }
        return chunks;
    }

    @Override
    public int chunkCount() {
        return object.description().chunks();
    }

    @Override
    public Future<Optional<SegmentSummary>> summary() {
        return cache.summarize(
                object,
                () -> ScanWait.await(index()).chunks(new Locator(/* keepsFrames= */ false)));
    }

    private synchronized CompletableFuture<SegmentIndex> index() {
        if (index == null || index.isCompletedExceptionally()) index = cache.readIndex(object);
        return index;
    }

    /**
     * Downloads the segment to a file outside the cache, and verifies it.
     *
     * @throws LynseException Unavailable if the store fails
     */
    public void copyTo(Path file) {
        cache.copy(object, file);
    }

    /** Removes the segment from the cache. The object stays in the store. */
    public void onExpired() {
        expired = true;
        cache.discard(object);
    }

    /** Locates the chunks for one query. */
    private final class Locator implements SegmentIndex.ChunkLocator {
        private final AtomicBoolean downloaded = new AtomicBoolean();
        private final boolean keepsFrames;

        Locator(boolean keepsFrames) {
            this.keepsFrames = keepsFrames;
        }

        @Override
        public SegmentIndex.ChunkBytes locate(long offset, int bytes) {
            try {
                return cache.locate(object, offset, bytes, downloaded);
            } finally {
                // A query that started earlier must not leave deleted events in the cache.
                if (expired) cache.discard(object);
            }
        }

        @Override
        public SegmentIndex.ChunkBytes locatePartly(long offset, int bytes) {
            return cache.locatePartly(object, offset, bytes, keepsFrames);
        }

        @Override
        public SummarizedSegment segment() {
            return RemoteSegment.this;
        }
    }
}
