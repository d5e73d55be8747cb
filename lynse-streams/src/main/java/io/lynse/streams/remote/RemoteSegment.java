package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.ScanWait;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A segment of a remote block. Its chunk index is read on first use and then stays on the heap, so
 * a query downloads the segment only if it opens one of the chunks. Thread-safe.
 */
public final class RemoteSegment {
    private static final int PARALLEL_INDEX_READS = 16;

    private final SegmentCache cache;
    private final SegmentObject object;
    private @Nullable CompletableFuture<SegmentIndex> index;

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
                            .chunks(segment.cache.newLocator(segment.object)));
        }
        return chunks;
    }

    private synchronized CompletableFuture<SegmentIndex> index() {
        if (index == null || index.isCompletedExceptionally()) index = cache.readIndex(object);
        return index;
    }

    /** Removes the segment from the cache. The object stays in the store. */
    public void onExpired() {
        cache.discard(object);
    }
}
