package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.source.EventSource;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

class ShardResultCacheTest {
    private final TwoShards replicas = new TwoShards();
    private final EventSource source = replicas.a;

    private static ShardResultCache.Key key(int request) {
        return key(1, request);
    }

    private static ShardResultCache.Key key(long version, int request) {
        return new ShardResultCache.Key(version, 1, ByteBuffer.wrap(new byte[] {(byte) request}));
    }

    @AfterEach
    void closeReplicas() {
        replicas.close();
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
    void doesNotGrowWhileAShardReceivesEvents() {
        try (var shards =
                new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 1 << 20), 64 << 20)
                        .fill(200)) {
            shards.run("| stats max(n) as m");
            long bytes = shards.executor.stats().cacheBytes();
            for (int i = 0; i < 20; i++) {
                shards.a.append(event(1, "n", 1));
                shards.run("| stats max(n) as m");
            }

            assertThat(shards.executor.stats().cacheBytes()).isPositive().isEqualTo(bytes);
            assertThat(shards.executor.stats().cacheHits()).as("hits on shard b").isEqualTo(20);
        }
    }

    @Test
    void ignoresTheResponseOfASlowQueryOnAnEarlierVersion() {
        var cache = new ShardResultCache(5000);
        assertThat(cache.get(source, key(1, 0))).isNull();
        assertThat(cache.get(source, key(2, 0))).isNull();
        cache.put(source, key(1, 0), new byte[1]);
        assertThat(cache.bytes()).isZero();

        cache.put(source, key(2, 0), new byte[2]);
        assertThat(cache.get(source, key(2, 0))).hasSize(2);
    }

    @Test
    void evictsTheLeastRecentlyUsedResponse() {
        var cache = new ShardResultCache(5000);
        assertThat(cache.get(source, key(0))).isNull();
        for (int i = 0; i < 4; i++) cache.put(source, key(i), new byte[1000]);
        assertThat(cache.get(source, key(0))).isNotNull();
        cache.put(source, key(4), new byte[1000]);

        assertThat(cache.get(source, key(1))).isNull();
        assertThat(cache.get(source, key(0))).isNotNull();
        assertThat(cache.bytes()).isLessThanOrEqualTo(5000);
    }

    @Test
    void storesALargeResponseOnlyWhenItIsRequestedAgain() {
        var cache = new ShardResultCache(1 << 20);
        var page = new byte[100_000];
        assertThat(cache.get(source, key(0))).isNull();
        cache.put(source, key(0), page);
        assertThat(cache.bytes()).isLessThan(1_000);

        assertThat(cache.get(source, key(0))).isNull();
        cache.put(source, key(0), page);

        assertThat(cache.get(source, key(0))).isSameAs(page);
        assertThat(List.of(cache.hits(), cache.misses())).containsExactly(1L, 2L);
    }

    @Test
    void aSizeOfZeroDisablesTheCache() {
        var cache = new ShardResultCache(0);
        cache.put(source, key(0), new byte[1]);
        assertThat(cache.bytes()).isZero();
        assertThat(cache.get(source, key(0))).isNull();
    }
}
