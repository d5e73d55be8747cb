package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

class ShardResultCacheTest {
    private static ShardResultCache.Key key(int request) {
        return new ShardResultCache.Key(1, 1, ByteBuffer.wrap(new byte[] {(byte) request}));
    }

    @Test
    void answersARepeatedQueryUntilTheShardChanges() {
        try (var shards =
                new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 1 << 20), 64 << 20)
                        .fill(200)) {
            shards.run("| stats max(n) as m");
            assertThat(shards.run("| stats max(n) as m").column("m")).containsExactly(199L);
            assertThat(shards.openedChunks()).isEqualTo(2);

            shards.a.append(event(1, "n", 500));
            assertThat(shards.run("| stats max(n) as m").column("m")).containsExactly(500L);
            assertThat(shards.executor.stats().cacheHits()).isEqualTo(3);
            assertThat(shards.executor.stats().cacheMisses()).isEqualTo(3);
        }
    }

    @Test
    void evictsTheLeastRecentlyUsedResponse() {
        var cache = new ShardResultCache(5000);
        for (int i = 0; i < 4; i++) cache.put(key(i), new byte[1000]);
        assertThat(cache.get(key(0))).isNotNull();
        cache.put(key(4), new byte[1000]);

        assertThat(cache.get(key(1))).isNull();
        assertThat(cache.get(key(0))).isNotNull();
        assertThat(cache.bytes()).isLessThanOrEqualTo(5000);
    }

    @Test
    void aSizeOfZeroDisablesTheCache() {
        var cache = new ShardResultCache(0);
        cache.put(key(0), new byte[1]);
        assertThat(cache.bytes()).isZero();
        assertThat(cache.get(key(0))).isNull();
    }
}
