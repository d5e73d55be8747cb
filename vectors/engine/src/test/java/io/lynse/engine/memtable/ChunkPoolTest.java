package io.lynse.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChunkPoolTest {
    @Test
    void freesOnlyChunksThatWereIdleForAWholePeriod() {
        try (var pool = new ChunkPool(3L * ChunkPool.CHUNK_BYTES)) {
            ChunkPool.Chunk idle = pool.acquire();
            ChunkPool.Chunk reused = pool.acquire();
            pool.release(idle);
            pool.release(reused);
            pool.freeUnused();
            assertThat(idle.memory().scope().isAlive()).isTrue();

            pool.release(pool.acquire());
            pool.freeUnused();
            assertThat(idle.memory().scope().isAlive()).isFalse();
            assertThat(reused.memory().scope().isAlive()).isTrue();

            pool.freeUnused();
            assertThat(reused.memory().scope().isAlive()).isFalse();
        }
    }
}
