package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.apache.lucene.index.MergePolicy;
import org.junit.jupiter.api.Test;

import java.io.IOException;

class BuildMemoryTest {

    private static final long MIB = 1 << 20;

    private final MemoryPool pool = new MemoryPool(new MemoryPlan(512 * MIB, 4096 * MIB));
    private final MemoryAccount builds = pool.open(MemoryUse.GRAPH_BUILDS);
    private final MemoryAccount reads = pool.open(MemoryUse.READ_REQUESTS);

    @Test
    void aBuildWaitsUntilRequestsHaveReleasedItsMemory() throws IOException {
        reads.add(110 * MIB);

        try (var _ = BuildMemory.await(builds, 128 * MIB, () -> reads.release(30 * MIB))) {
            assertThat(reads.usedBytes()).isEqualTo(50 * MIB);
            assertThat(builds.usedBytes()).isEqualTo(128 * MIB);
        }

        assertThat(builds.usedBytes()).isZero();
    }

    @Test
    void aCancelledBuildReleasesItsClaim() {
        reads.add(120 * MIB);

        assertThatThrownBy(() -> BuildMemory.await(builds, 128 * MIB, BuildMemoryTest::abort))
                .isInstanceOf(MergePolicy.MergeAbortedException.class);

        assertThat(builds.usedBytes()).isZero();
    }

    private static void abort() throws IOException {
        throw new MergePolicy.MergeAbortedException();
    }
}
