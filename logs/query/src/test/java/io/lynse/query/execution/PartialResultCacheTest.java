package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.source.ChunkTree;

import org.junit.jupiter.api.Test;

import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

class PartialResultCacheTest {
    private static final int BYTES_MAX = 50_000;

    private final AtomicLong nanos = new AtomicLong();
    private final PartialResultCache cache = new PartialResultCache(BYTES_MAX, nanos::get);

    /** Returns the hits of a scan. The cache has room for about 100 blocks. */
    private int scan(String text, int fromBlock, int toBlock) {
        int hits = 0;
        for (int block = fromBlock; block < toBlock; block++) {
            var key =
                    new PartialResultCache.Key(
                            new ReusableQuery.Text(text, null, 0, false, null),
                            "main",
                            ChunkTree.Extent.EMPTY,
                            block);
            if (cache.get(key) != null) hits++;
            else cache.offer(key, new CachedPartial(0, 0, 0, new byte[180]));
        }
        assertThat(cache.usedBytes()).isLessThanOrEqualTo(BYTES_MAX);
        return hits;
    }

    @Test
    void aScanOfTenTimesTheCacheHitsAllThatFits() {
        scan("a", 0, 1000);
        for (int refresh = 0; refresh < 3; refresh++) {
            assertThat(scan("a", 0, 1000)).isBetween(95, 100);
            nanos.addAndGet(2 * PartialResultCache.IDLE_AFTER.toNanos());
        }
    }

    @Test
    void largeScansShareWhatASmallOneLeaves() {
        scan("a", 0, 1000);
        scan("small", 0, 10);
        scan("b", 0, 1000);
        for (int refresh = 0; refresh < 3; refresh++) {
            assertThat(scan("a", 0, 1000)).isGreaterThan(40);
            assertThat(scan("b", 0, 1000)).isGreaterThan(40);
            assertThat(scan("small", 0, 10)).isEqualTo(10);
        }
    }

    @Test
    void idleEntriesMakeRoom() {
        scan("a", 0, 100);
        nanos.addAndGet(PartialResultCache.IDLE_AFTER.toNanos() + 1);
        scan("a", 100, 190);
        assertThat(scan("a", 100, 190)).isEqualTo(90);
    }

    @Test
    void aResultIsCompressedOnlyIfThatSavesMemory() {
        var bytes = new byte[100_000];
        var zeros = new CachedPartial(0, 0, 0, bytes);
        assertThat(zeros.heapBytes()).isLessThan(1000);
        assertThat(zeros.encoded()).isEqualTo(bytes);
        new Random(1).nextBytes(bytes);
        var noise = new CachedPartial(0, 0, 0, bytes);
        assertThat(noise.heapBytes()).isEqualTo(bytes.length);
        assertThat(noise.encoded()).isEqualTo(bytes);
    }
}
