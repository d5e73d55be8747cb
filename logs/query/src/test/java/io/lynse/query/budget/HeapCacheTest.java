package io.lynse.query.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

class HeapCacheTest {

    private static final long MIB = 1 << 20;

    @Test
    void givesItsOldestEntriesBackAndBorrowsOnlyWhatIsFree() {
        var pool = new MemoryPool(new MemoryPlan(512 * MIB, 4096 * MIB));
        var cache = new HeapCache<Integer, String>(pool, MemoryUse.RESULT_CACHE, 64 * MIB);
        for (int key = 0; key < 6; key++) cache.put(key, "", 10 * MIB);
        MemoryAccount build = pool.open(MemoryUse.GRAPH_BUILDS);
        MemoryAccount queries = pool.open(MemoryUse.SHARD_QUERIES);

        assertThat(build.tryReserve(118 * MIB) && queries.tryReserve(40 * MIB)).isTrue();
        assertThat(keys(cache)).containsExactly(4, 5);

        cache.put(6, "", 10 * MIB);
        assertThat(keys(cache)).containsExactly(5, 6);

        queries.release(40 * MIB);
        cache.put(7, "", 10 * MIB);
        assertThat(keys(cache)).containsExactly(5, 6, 7);
        assertThat(build.usedBytes()).isEqualTo(118 * MIB);
    }

    private static int[] keys(HeapCache<Integer, String> cache) {
        return IntStream.range(0, 8).filter(key -> cache.get(key) != null).toArray();
    }
}
