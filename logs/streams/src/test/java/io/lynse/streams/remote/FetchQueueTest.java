package io.lynse.streams.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;

class FetchQueueTest {
    private static final int RANGE_BYTES = 100;

    private final MemoryAccount memory =
            new MemoryPool(new MemoryPlan(1L << 30, 4L << 30))
                    .open(MemoryUse.REMOTE_READ_AHEAD, 4 * RANGE_BYTES);
    private final BlockingQueue<Runnable> running = new LinkedBlockingQueue<>();
    private final FetchQueue queue = new FetchQueue(running::add, 1, memory);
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
    void aReadOnAnotherThreadStopsWaitingWhenItIsClosed() {
        FetchQueue.Fetch stalled = add(1, 0, RangeKind.DATA);
        try (var cache = SegmentCache.withoutStore()) {
            Pending<Boolean> read = cache.startRead(() -> queue.await(stalled) != null);

            read.close();

            assertThatThrownBy(read::await).isInstanceOf(QueryException.class);
        }
    }
}
