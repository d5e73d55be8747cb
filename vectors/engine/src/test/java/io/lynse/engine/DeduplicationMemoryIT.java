package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryRegion;
import io.lynse.memory.MemoryUsage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class DeduplicationMemoryIT {

    @Test
    void theTableOfAnOpenEngineCountsInTheMemoryPlan(@TempDir Path directory) {
        long before = usedBytes();
        try (var engine = new TestEngine(directory)) {
            var id = engine.create("rows");
            for (int i = 0; i < 50; i++) engine.bulkAdd(id, new float[] {i});
            assertThat(usedBytes()).isGreaterThan(50 * 100);

            engine.reopen();
            assertThat(usedBytes()).isGreaterThan(50 * 100);
        }
        assertThat(usedBytes()).isLessThanOrEqualTo(before);
    }

    private static long usedBytes() {
        return MemoryPool.ofThisProcess().usage(MemoryRegion.HEAP).shares().stream()
                .filter(share -> share.name().equals("deduplication"))
                .mapToLong(MemoryUsage.Share::usedBytes)
                .sum();
    }
}
