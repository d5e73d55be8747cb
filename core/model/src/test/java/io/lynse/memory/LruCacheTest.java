package io.lynse.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

class LruCacheTest {

    private static final long MIB = 1 << 20;

    private final MemoryPool pool = new MemoryPool(new MemoryPlan(512 * MIB, 4096 * MIB));
    private final List<String> removed = new ArrayList<>();

    @Test
    void givesItsOldestEntriesBackAndBorrowsOnlyWhatIsFree() {

        var cache =
                new LruCache<Integer, String>(
                        pool, MemoryUse.RESULT_CACHE, 64 * MIB, 192, (_, _) -> {});
        for (int key = 0; key < 6; key++) cache.offer(key, "", 10 * MIB);
        MemoryAccount build = pool.open(MemoryUse.GRAPH_BUILDS);
        MemoryAccount queries = pool.open(MemoryUse.SHARD_QUERIES);

        assertThat(build.tryReserve(118 * MIB) && queries.tryReserve(40 * MIB)).isTrue();
        assertThat(keys(cache)).containsExactly(4, 5);

        cache.offer(6, "", 10 * MIB);
        assertThat(keys(cache)).containsExactly(5, 6);

        queries.release(40 * MIB);
        cache.offer(7, "", 10 * MIB);
        assertThat(keys(cache)).containsExactly(5, 6, 7);
        assertThat(build.usedBytes()).isEqualTo(118 * MIB);
    }

    @Test
    void offerIgnoresAPresentKeyAndAnEntryAboveAQuarterOfTheCache() {
        var cache = cacheOf1000Bytes();

        assertThat(cache.offer(0, "first", 240)).isTrue();
        assertThat(cache.offer(0, "second", 1)).isFalse();
        assertThat(cache.offer(1, "large", 241)).isFalse();
        assertThat(cache.get(0)).isEqualTo("first");
        assertThat(cache.usedBytes()).isEqualTo(250);
    }

    @Test
    void reportsEachEntryThatIsReplacedEvictedOrRemoved() {
        var cache = cacheOf1000Bytes();
        cache.put(0, "replaced", 400);
        cache.put(0, "removed", 400);
        cache.put(1, "evicted", 400);
        assertThat(cache.get(0)).isEqualTo("removed");
        cache.put(2, "cleared", 400);
        cache.remove(0);
        assertThat(cache.usedBytes()).isEqualTo(410);

        cache.clear();
        assertThat(removed).containsExactly("replaced", "evicted", "removed", "cleared");
        assertThat(cache.usedBytes()).isZero();
    }

    private LruCache<Integer, String> cacheOf1000Bytes() {
        return new LruCache<>(
                pool, MemoryUse.RESULT_CACHE, 1000, 10, (_, value) -> removed.add(value));
    }

    private static int[] keys(LruCache<Integer, String> cache) {
        return IntStream.range(0, 8).filter(key -> cache.get(key) != null).toArray();
    }
}
