package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryAccount;
import io.lynse.query.source.ScanWait;
import io.lynse.streams.segment.ByteRange;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends the range requests of a process, and holds their responses until they are read. Queries
 * that need the same bytes share a request. Thread-safe.
 *
 * <p>Read-ahead starts only within the budget of bytes. A request that a reader waits for starts
 * regardless, so no query waits for the memory of another. Without budget, its response goes to an
 * evictable cache, because a response has several chunks and the disk cache may refuse it.
 *
 * <p>Queries take turns. Requests for data leave a quarter of the budget to those for indexes, so
 * scans do not delay lookups.
 */
final class FetchQueue {
    /**
     * @param query the {@link Requester#id}
     */
    record Request(ByteRange range, RangeKind kind, int query, Supplier<RangeBuffer> download) {}

    /** One request. The monitor of the queue guards the mutable fields. */
    static final class Fetch {
        private final Object object;
        private final ByteRange range;
        private final Request request;

        /**
         * Null once the fetch is dropped or has succeeded without budget, so that a lease retains
         * no unbudgeted bytes.
         */
        private @Nullable CompletableFuture<RangeBuffer> response = new CompletableFuture<>();

        private int leases = 1;
        private boolean isRunning;
        private boolean isBudgeted;

        private Fetch(Object object, Request request) {
            this.object = object;
            this.request = request;
            range = request.range;
        }
    }

    private final Executor threads;
    private final int runningMax;
    private final MemoryAccount memory;
    private final LruCache<Fetch, RangeBuffer> unbudgeted;
    private final Map<Object, List<Fetch>> byObject = new HashMap<>();
    private final SequencedSet<Fetch> awaited = new LinkedHashSet<>();

    /** The read-ahead of each query that has not started, in the order of the turns. */
    private final LinkedHashMap<Integer, SequencedSet<Fetch>> queued = new LinkedHashMap<>();

    private int running;

    FetchQueue(
            Executor threads,
            int runningMax,
            MemoryAccount memory,
            LruCache<Fetch, RangeBuffer> unbudgeted) {
        this.threads = threads;
        this.runningMax = runningMax;
        this.memory = memory;
        this.unbudgeted = unbudgeted;
    }

    /** Returns a fetch that includes the range, or null. The caller must {@link #release} it. */
    synchronized @Nullable Fetch join(Object object, ByteRange wanted) {
        return join(object, wanted, fetch -> responseOf(fetch) != null);
    }

    private @Nullable Fetch join(Object object, ByteRange wanted, Predicate<Fetch> isUsable) {
        for (Fetch fetch : byObject.getOrDefault(object, List.of())) {
            if (!fetch.range.contains(wanted) || !isUsable.test(fetch)) continue;
            fetch.leases++;
            return fetch;
        }
        return null;
    }

    /** Queues a request, unless another includes its range. The caller must {@link #release} it. */
    synchronized Fetch add(Object object, Request request) {
        // An unbudgeted response could be evicted before the caller reads it.
        Fetch fetch = join(object, request.range, each -> each.response != null);
        if (fetch != null) return fetch;
        fetch = new Fetch(object, request);
        byObject.computeIfAbsent(object, _ -> new ArrayList<>()).add(fetch);
        queued.computeIfAbsent(request.query, _ -> new LinkedHashSet<>()).add(fetch);
        dispatch();
        return fetch;
    }

    /** Waits for the response. Returns null if the fetch was dropped or evicted earlier. */
    @Nullable RangeBuffer await(Fetch fetch) {
        Future<RangeBuffer> response = expedite(fetch);
        return response == null ? null : await(fetch, response);
    }

    /** A failure stays listed until one reader has received it, so that its retry has a backoff. */
    private RangeBuffer await(Fetch fetch, Future<RangeBuffer> response) {
        try {
            return ScanWait.awaitChecking(response, Requester::checkNeeded);
        } finally {
            if (response.state() == Future.State.FAILED) drop(fetch);
        }
    }

    /** Sends a request that is shared with no other reader, and waits for the response. */
    RangeBuffer fetchAlone(Request request) {
        return fetch(new Object(), request);
    }

    /** Sends or joins a request, and waits for the response. */
    RangeBuffer fetch(Object object, Request request) {
        Fetch fetch;
        Future<RangeBuffer> response;
        synchronized (this) {
            fetch = add(object, request);
            response = expedite(fetch);
        }
        try {
            if (response == null) throw stopping(new RejectedExecutionException());
            return await(fetch, response);
        } finally {
            release(List.of(fetch));
        }
    }

    private @Nullable Future<RangeBuffer> responseOf(Fetch fetch) {
        if (fetch.response != null) return fetch.response;
        RangeBuffer cached = unbudgeted.get(fetch);
        return cached == null ? null : CompletableFuture.completedFuture(cached);
    }

    private synchronized @Nullable Future<RangeBuffer> expedite(Fetch fetch) {
        Future<RangeBuffer> response = responseOf(fetch);
        if (removeQueued(fetch)) {
            awaited.add(fetch);
            dispatch();
        }
        return response;
    }

    /**
     * A running request is completed for the disk cache, so that a retry of its query makes
     * progress.
     */
    synchronized void release(List<Fetch> fetches) {
        for (Fetch fetch : fetches) if (--fetch.leases == 0 && !fetch.isRunning) drop(fetch);
        dispatch();
    }

    /** Hides the fetches that include a corrupt range from later readers. */
    synchronized void discard(Object object, ByteRange corrupt) {
        unlist(object, fetch -> fetch.range.contains(corrupt));
    }

    private void unlist(Object object, Predicate<Fetch> matches) {
        List<Fetch> fetches = byObject.get(object);
        if (fetches != null && fetches.removeIf(matches) && fetches.isEmpty())
            byObject.remove(object);
    }

    private synchronized void drop(Fetch fetch) {
        dequeue(fetch);
        unlist(fetch.object, fetch::equals);
        if (fetch.isBudgeted) memory.release(fetch.range.bytes());
        else unbudgeted.remove(fetch);
        fetch.isBudgeted = false;
        fetch.response = null;
    }

    private void dequeue(Fetch fetch) {
        if (!removeQueued(fetch)) awaited.remove(fetch);
    }

    /** Also ends the turn of the fetch's query. */
    private boolean removeQueued(Fetch fetch) {
        SequencedSet<Fetch> ofQuery = queued.get(fetch.request.query);
        if (ofQuery == null || !ofQuery.remove(fetch)) return false;
        if (ofQuery.isEmpty()) queued.remove(fetch.request.query);
        else queued.putLast(fetch.request.query, ofQuery);
        return true;
    }

    private void dispatch() {
        while (running < runningMax) {
            Fetch next = admitNext();
            if (next == null) return;
            start(next);
        }
    }

    private @Nullable Fetch admitNext() {
        if (!awaited.isEmpty()) {
            tryReserve(awaited.getFirst());
            return awaited.getFirst();
        }
        for (SequencedSet<Fetch> ofQuery : queued.values())
            if (tryReserve(ofQuery.getFirst())) return ofQuery.getFirst();
        return null;
    }

    private boolean tryReserve(Fetch fetch) {
        int bytes = fetch.range.bytes();
        fetch.isBudgeted =
                (fetch.request.kind == RangeKind.INDEX
                                || memory.usedBytes() + bytes <= memory.bytesMax() / 4 * 3)
                        && memory.tryReserve(bytes);
        return fetch.isBudgeted;
    }

    private void start(Fetch fetch) {
        CompletableFuture<RangeBuffer> response = Objects.requireNonNull(fetch.response);
        dequeue(fetch);
        try {
            threads.execute(() -> run(fetch, response));
            fetch.isRunning = true;
            running++;
        } catch (RejectedExecutionException closed) {
            drop(fetch);
            response.completeExceptionally(stopping(closed));
        }
    }

    private static LynseException stopping(Exception cause) {
        return SegmentCache.unavailable("the node is stopping", cause);
    }

    private void run(Fetch fetch, CompletableFuture<RangeBuffer> response) {
        RangeBuffer bytes;
        try {
            bytes = fetch.request.download.get();
        } catch (RuntimeException | Error failure) {
            onEnded(fetch, null);
            response.completeExceptionally(failure);
            return;
        }
        onEnded(fetch, bytes);
        response.complete(bytes);
    }

    /**
     * @param bytes null after a failure
     */
    private synchronized void onEnded(Fetch fetch, @Nullable RangeBuffer bytes) {
        running--;
        fetch.isRunning = false;
        if (fetch.leases == 0) {
            drop(fetch);
        } else if (bytes != null && !fetch.isBudgeted) {
            fetch.response = null;
            unbudgeted.put(fetch, bytes, fetch.range.bytes());
        }
        dispatch();
    }
}
