package io.lynse.memory;

import static io.lynse.memory.MemoryRegion.HEAP;
import static io.lynse.memory.MemoryRegion.OFF_HEAP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

class MemoryPoolTest {

    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    private final MemoryPlan plan = new MemoryPlan(512 * MIB, 4096 * MIB);
    private final MemoryPool pool = new MemoryPool(plan);

    /** The pool references accounts weakly. */
    private final List<Object> retained = new ArrayList<>();

    private final class Evictable {
        final MemoryAccount account;

        Evictable(MemoryUse use) {
            account = pool.openEvictable(use, plan.bytesMax(use), this::evict);
            assertThat(account.tryReserve(account.bytesMax())).isTrue();
        }

        private void evict(long bytes) {
            account.release(Math.min(bytes, account.usedBytes()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void allUsesTogetherStayWithinTheParentLimit(MemoryRegion region) {
        List<MemoryAccount> accounts = new ArrayList<>();
        for (MemoryUse use : MemoryUse.values()) accounts.add(pool.open(use));

        accounts.parallelStream().forEach(MemoryPoolTest::fill);

        MemoryUsage usage = pool.usage(region);
        assertThat(usage.usedBytes()).isBetween(usage.bytesMax() / 2, usage.bytesMax());
        assertThat(usage.bytesMax()).isEqualTo(plan.limit(region));
        assertThat(accounts).allMatch(account -> account.usedBytes() >= account.guaranteedBytes());
    }

    @Test
    void accountsOfSeveralNodesShareTheParentLimit() {
        List<MemoryAccount> nodes =
                IntStream.range(0, 5).mapToObj(_ -> pool.open(MemoryUse.GRAPH_BUILDS)).toList();

        nodes.forEach(MemoryPoolTest::fill);

        assertThat(nodes.stream().mapToLong(MemoryAccount::usedBytes).sum())
                .isBetween(128 * MIB, plan.limit(HEAP));
    }

    @Test
    void cachesGiveMemoryBackBeforeIndexes() {
        var cache = new Evictable(MemoryUse.RESULT_CACHE);
        var indexes = new Evictable(MemoryUse.FIELD_INDEXES);
        MemoryAccount build = pool.open(MemoryUse.GRAPH_BUILDS);

        assertThat(build.tryReserve(100 * MIB)).isTrue();
        assertThat(cache.account.usedBytes()).isEqualTo(21 * MIB);
        assertThat(cache.account.capacity()).isEqualTo(21 * MIB);
        assertThat(indexes.account.usedBytes()).isEqualTo(64 * MIB);

        assertThat(pool.open(MemoryUse.SHARD_QUERIES).tryReserve(60 * MIB)).isTrue();
        assertThat(cache.account.usedBytes()).isZero();
        assertThat(indexes.account.usedBytes()).isEqualTo(25 * MIB);
        assertThat(build.usedBytes()).isEqualTo(100 * MIB);
    }

    @Test
    void aReservationThatCannotFitEvictsNothing() {
        var cache = new Evictable(MemoryUse.RESULT_CACHE);
        MemoryAccount build = pool.open(MemoryUse.GRAPH_BUILDS);
        build.add(118 * MIB);

        assertThat(pool.open(MemoryUse.READ_REQUESTS).tryReserve(100 * MIB)).isFalse();

        assertThat(cache.account.usedBytes()).isEqualTo(64 * MIB);
        assertThat(build.usedBytes()).isEqualTo(118 * MIB);
    }

    @Test
    void aClaimWaitsForRunningRequestsButNotForResidentMemory() {
        MemoryAccount reads = pool.open(MemoryUse.READ_REQUESTS);
        MemoryAccount graphs = pool.open(MemoryUse.LOADED_GRAPHS);
        MemoryAccount build = pool.open(MemoryUse.GRAPH_BUILDS);
        graphs.add(80 * MIB);
        reads.add(50 * MIB);

        build.add(118 * MIB);
        assertThat(build.awaitsRelease()).isTrue();
        assertThat(reads.tryReserve(MIB)).isFalse();

        reads.release(50 * MIB);
        assertThat(build.awaitsRelease()).isFalse();
        assertThat(graphs.usedBytes()).isEqualTo(80 * MIB);
    }

    @Test
    void aConfiguredLimitAboveTheDefaultTakesEffect() {
        pool.configure(
                new MemoryLimits(
                        plan,
                        Map.of(
                                MemoryUse.READ_REQUESTS, 300 * MIB,
                                MemoryUse.WRITE_REQUESTS, 300 * MIB)));
        MemoryBudget.Pair requests = MemoryBudget.ofRequests(pool, HEAP, 300 * MIB);
        requests.reads().share().grow(300 * MIB);

        assertThat(requests.reads().usedBytes()).isEqualTo(300 * MIB);
    }

    @ParameterizedTest(name = "a heap of {0} MiB in {1} MiB")
    @CsvSource({"128, 512", "256, 768", "512, 1024", "1024, 1536", "1024, 2048"})
    void aFullHeapAndAllOffHeapUsesFitInASmallMachine(long heapMib, long machineMib) {
        var small = new MemoryPlan(heapMib * MIB, machineMib * MIB);
        var heapBytes = new AtomicLong(64 * MIB);
        var smallPool = new MemoryPool(small, heapBytes::get);
        MemoryAccount writes = smallPool.shared(MemoryUse.OFF_HEAP_WRITE_REQUESTS);
        fill(smallPool.shared(MemoryUse.OFF_HEAP_LOADED_GRAPHS));
        fill(smallPool.shared(MemoryUse.OFF_HEAP_QUANTIZED_VECTORS));

        heapBytes.set(small.heapBytes());
        for (MemoryUse use : MemoryUse.values()) fill(smallPool.shared(use));

        assertThat(writes.usedBytes()).isPositive();
        assertThat(smallPool.usage(OFF_HEAP).usedBytes())
                .isLessThanOrEqualTo((machineMib - heapMib - 256) * MIB);
    }

    @Test
    void aSmallMachineTakesTheLargestRequestWhileItsHeapIsSmall() {
        var heapBytes = new AtomicLong(512 * MIB);
        var smallPool = new MemoryPool(new MemoryPlan(512 * MIB, 1024 * MIB), heapBytes::get);
        MemoryBudget writes = MemoryBudget.ofRequests(smallPool, OFF_HEAP, 256 * MIB).writes();
        assertOverloaded(() -> writes.share().grow(256 * MIB));

        heapBytes.set(384 * MIB);
        writes.share().grow(256 * MIB);

        assertThat(writes.usedBytes()).isEqualTo(256 * MIB);
    }

    @Test
    void anAccountChangesNoLimit() {
        List<MemoryUsage> before = pool.usage();
        MemoryAccount unlimited = pool.open(MemoryUse.CODE_INDEXES, Long.MAX_VALUE);

        assertThat(pool.usage()).isEqualTo(before);
        assertThat(unlimited.tryReserve(plan.limit(HEAP))).isFalse();
    }

    @Test
    void aSharedCacheIsEvictedAndExistsOnce() {
        MemoryAccount cache = pool.shared(MemoryUse.RESULT_CACHE);
        pool.sharedEvictable(MemoryUse.RESULT_CACHE, cache::release).add(64 * MIB);
        pool.shared(MemoryUse.GRAPH_BUILDS).add(128 * MIB);

        assertThat(cache.usedBytes()).isEqualTo(57 * MIB);
        assertThatThrownBy(() -> pool.sharedEvictable(MemoryUse.RESULT_CACHE, _ -> {}))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void smallRequestsSucceedWhileLargeOnesHaveFilledEverything() {
        MemoryBudget.Pair heap = MemoryBudget.ofRequests(pool, HEAP, 128 * MIB);
        MemoryBudget.Pair offHeap = MemoryBudget.ofRequests(pool, OFF_HEAP, 1024 * MIB);
        List<MemoryBudget> budgets =
                List.of(
                        heap.reads(),
                        heap.writes(),
                        offHeap.reads(),
                        offHeap.writes(),
                        new MemoryBudget("", pool.open(MemoryUse.COORDINATOR_QUERIES)),
                        new MemoryBudget("", pool.open(MemoryUse.SHARD_QUERIES)));
        MemoryAccount build = pool.open(MemoryUse.GRAPH_BUILDS);
        build.add(118 * MIB);
        retained.add(build);

        for (MemoryBudget budget : budgets) growUntilRefused(budget, 32);

        for (MemoryBudget budget : budgets) {
            assertOverloaded(() -> budget.share().grow(16 * MIB));
            try (var small = budget.share()) {
                small.grow(256 * KIB);
                assertThat(small.bytes()).isEqualTo(256 * KIB);
            }
        }
        assertThat(pool.usage(HEAP).usedBytes()).isLessThanOrEqualTo(plan.limit(HEAP));
    }

    @ParameterizedTest
    @EnumSource
    void readsCannotTakeTheGuaranteedPartOfWrites(MemoryRegion region) {
        MemoryBudget.Pair requests = MemoryBudget.ofRequests(pool, region, 128 * MIB);
        for (MemoryUse use : List.of(MemoryUse.COORDINATOR_QUERIES, MemoryUse.SHARD_QUERIES)) {
            growUntilRefused(new MemoryBudget("", pool.open(use)), 4);
        }
        growUntilRefused(requests.reads(), 4);

        requests.writes().share().grow(24 * MIB);

        assertOverloaded(() -> requests.writes().share().grow(64 * MIB));
    }

    @Test
    void aShareReturnsItsHeadroomWhenTheBudgetHasRoomAgain() {
        MemoryAccount account = pool.open(MemoryUse.SHARD_QUERIES);
        var budget = new MemoryBudget("", account);
        MemoryBudget.Share large = budget.share();
        MemoryBudget.Share small = budget.share();
        large.grow(64 * MIB);
        small.grow(2 * MIB);
        small.shrink(MIB);
        assertThat(account.usedHeadroomBytes()).isEqualTo(MIB);
        assertThat(budget.usedBytes()).isEqualTo(65 * MIB);

        large.close();
        small.grow(20 * MIB);
        assertThat(account.usedHeadroomBytes()).isZero();
        assertThat(budget.usedBytes()).isEqualTo(21 * MIB);

        small.close();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void usageCountsRefusalsByShare() {
        var budget = new MemoryBudget("", pool.open(MemoryUse.SHARD_QUERIES));
        budget.share().grow(60 * MIB);
        assertOverloaded(() -> budget.share().grow(10 * MIB));

        assertThat(pool.usage(HEAP).shares())
                .contains(new MemoryUsage.Share("shard_queries", 60 * MIB, 16 * MIB, 64 * MIB, 1));
        assertThat(budget.rejections()).isEqualTo(1);
    }

    private static void fill(MemoryAccount account) {
        boolean granted = true;
        while (granted) granted = account.tryReserve(MIB);
    }

    /** Grows the shares in turns, and keeps what they hold when they are refused. */
    private void growUntilRefused(MemoryBudget budget, int shareCount) {
        retained.add(budget);
        var growing = new ArrayList<MemoryBudget.Share>();
        for (int i = 0; i < shareCount; i++) growing.add(budget.share());
        while (!growing.isEmpty()) {
            growing.removeIf(share -> {
                try {
                    share.grow(64 * KIB);
                    return false;
                } catch (LynseException refused) {
                    return true;
                }
            });
        }
    }

    private static void assertOverloaded(Runnable reservation) {
        assertThatThrownBy(reservation::run)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        refused ->
                                assertThat(refused.error())
                                        .isInstanceOf(LynseError.Overloaded.class));
    }
}
