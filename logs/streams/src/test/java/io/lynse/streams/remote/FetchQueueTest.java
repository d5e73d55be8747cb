package io.lynse.streams.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.api.QueryException;
import io.lynse.query.source.Pending;
import io.lynse.streams.segment.ByteRange;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;

class FetchQueueTest {
    private static final int RANGE_BYTES = 100;

    private final MemoryPool pool = new MemoryPool(new MemoryPlan(1L << 30, 4L << 30));
    private final MemoryAccount memory = pool.open(MemoryUse.REMOTE_READ_AHEAD, 4 * RANGE_BYTES);
    private final LruCache<FetchQueue.Fetch, RangeBuffer> unbudgeted =
            new LruCache<>(pool, MemoryUse.REMOTE_FRAME_CACHE, 2 * RANGE_BYTES, 0, (_, _) -> {});
    private final BlockingQueue<Runnable> running = new LinkedBlockingQueue<>();
    private final FetchQueue queue = new FetchQueue(running::add, 1, memory, unbudgeted);
    private final List<Integer> sent = new ArrayList<>();

    private FetchQueue.Fetch add(int query, int number, RangeKind kind) {
        var range = new ByteRange((long) RANGE_BYTES * number, RANGE_BYTES);
        return queue.add(
                "object",
                new FetchQueue.Request(
                        range,
                        kind,
                        query,
                        () -> {
                            sent.add(number);
                            return new RangeBuffer(range, new byte[RANGE_BYTES]);
                        }));
    }

    private List<FetchQueue.Fetch> startScan() {
        return IntStream.range(0, 10).mapToObj(number -> add(1, number, RangeKind.DATA)).toList();
    }

    private void respond() {
        while (!running.isEmpty()) running.remove().run();
    }

    @Test
    void aScanReadsAheadWithinItsShareAndItsEndDropsTheRest() {
        List<FetchQueue.Fetch> scan = startScan();
        respond();
        assertThat(sent).containsExactly(0, 1, 2);

        queue.release(scan.subList(0, 1));
        queue.release(scan.subList(1, 10));
        respond();

        assertThat(sent).containsExactly(0, 1, 2, 3);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void queriesTakeTurnsAndShareRequests() {
        startScan();
        add(2, 0, RangeKind.DATA);
        add(2, 20, RangeKind.DATA);
        add(3, 30, RangeKind.INDEX);

        respond();

        assertThat(sent).containsExactly(0, 1, 20, 30);
    }

    @Test
    void aWaitingReaderNeedsNoBudget() throws InterruptedException {
        FetchQueue.Fetch last = startScan().getLast();
        respond();

        var read =
                CompletableFuture.supplyAsync(
                        () -> queue.await(last) != null, Thread::startVirtualThread);
        running.take().run();

        assertThat(read.join()).isTrue();
        assertThat(memory.usedBytes()).isEqualTo(3 * RANGE_BYTES);
    }

    @Test
    void tenScansWithAFullBudgetFetchEachRangeOnceAndLeakNothing() throws InterruptedException {
        List<FetchQueue.Fetch> fetches =
                IntStream.range(0, 100).mapToObj(n -> add(n % 10, n, RangeKind.DATA)).toList();
        respond();

        // The first three scans hold the whole budget, and make no progress.
        for (int number = 3; number < 10; number++) {
            RangeBuffer response = readQueued(fetches.get(number));
            FetchQueue.Fetch nextChunk =
                    Objects.requireNonNull(queue.join("object", response.range()));
            assertThat(queue.await(nextChunk)).isSameAs(response);
            queue.release(List.of(nextChunk));
        }
        queue.release(fetches);
        respond();

        assertThat(sent).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(memory.usedBytes()).isZero();
        assertThat(unbudgeted.usedBytes()).isZero();
    }

    @Test
    void anEvictedResponseIsFetchedAgain() throws InterruptedException {
        FetchQueue.Fetch last = startScan().getLast();
        respond();
        ByteRange range = readQueued(last).range();

        unbudgeted.clear();

        assertThat(queue.await(last)).isNull();
        assertThat(queue.join("object", range)).isNull();
        assertThat(readQueued(add(1, 9, RangeKind.DATA)).range()).isEqualTo(range);
    }

    private RangeBuffer readQueued(FetchQueue.Fetch fetch) throws InterruptedException {
        var read =
                CompletableFuture.supplyAsync(
                        () -> Objects.requireNonNull(queue.await(fetch)),
                        Thread::startVirtualThread);
        running.take().run();
        return read.join();
    }

    @Test
    void aReadOnAnotherThreadStopsWaitingWhenItIsClosed() {
        FetchQueue.Fetch stalled = add(1, 0, RangeKind.DATA);
        try (var cache = SegmentCache.withoutStore()) {
            Pending<Boolean> read = cache.startRead(() -> queue.await(stalled) != null);

            read.close();

            assertThatThrownBy(read::await).isInstanceOf(QueryException.class);
        }
    }
}
