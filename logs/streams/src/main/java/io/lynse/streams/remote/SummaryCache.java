package io.lynse.streams.remote;

import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryUse;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.ScanWait;
import io.lynse.query.source.SegmentSummary;
import io.lynse.streams.segment.SegmentObject;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Computes the summaries of remote segments with ranged reads, and keeps them on the heap. A
 * summary is completed even if its query times out, so a retry continues. Thread-safe.
 */
final class SummaryCache {
    private static final int PARALLEL_CHUNKS = 16;
    private static final long SUMMARY_BYTES_MAX = 1 << 20;

    /** Bounds the requests to the store and the open chunk readers of the whole process. */
    private final Semaphore chunkReads = new Semaphore(PARALLEL_CHUNKS, true);

    private final LruCache<SegmentObject, CompletableFuture<Optional<SegmentSummary>>> summaries =
            new LruCache<>(MemoryUse.REMOTE_SUMMARY_CACHE);
    private final Map<SegmentObject, CompletableFuture<Optional<SegmentSummary>>> running =
            new ConcurrentHashMap<>();
    private final Executor threads;

    SummaryCache(Executor threads) {
        this.threads = threads;
    }

    /** Returns the summary, which is empty if it would be too large. */
    CompletableFuture<Optional<SegmentSummary>> get(
            SegmentObject object, Supplier<List<EventChunk>> chunks) {
        CompletableFuture<Optional<SegmentSummary>> cached = summaries.get(object);
        if (cached != null) return cached;
        return running.computeIfAbsent(
                object, _ -> CompletableFuture.supplyAsync(() -> compute(object, chunks), threads));
    }

    private Optional<SegmentSummary> compute(
            SegmentObject object, Supplier<List<EventChunk>> chunks) {
        try {
            var total = new SegmentSummary.Total();
            Iterator<EventChunk> unstarted = chunks.get().iterator();
            var started = new ArrayDeque<Future<?>>();
            while (fits(total) && (unstarted.hasNext() || !started.isEmpty())) {
                while (started.size() < PARALLEL_CHUNKS && unstarted.hasNext()) {
                    EventChunk chunk = unstarted.next();
                    started.add(CompletableFuture.runAsync(() -> add(chunk, total), threads));
                }
                ScanWait.await(started.remove());
            }
            Optional<SegmentSummary> summary =
                    fits(total) ? Optional.of(total.toSummary()) : Optional.empty();
            summaries.offer(
                    object,
                    CompletableFuture.completedFuture(summary),
                    summary.isPresent() ? total.heapBytes() : 0);
            return summary;
        } finally {
            running.remove(object);
        }
    }

    private void add(EventChunk chunk, SegmentSummary.Total total) {
        chunkReads.acquireUninterruptibly();
        try (ChunkReader reader = chunk.openPartly()) {
            SegmentSummary part = SegmentSummary.of(chunk, reader);
            synchronized (total) {
                if (fits(total)) total.add(part);
            }
        } finally {
            chunkReads.release();
        }
    }

    private static boolean fits(SegmentSummary.Total total) {
        synchronized (total) {
            return total.heapBytes() <= SUMMARY_BYTES_MAX;
        }
    }
}
