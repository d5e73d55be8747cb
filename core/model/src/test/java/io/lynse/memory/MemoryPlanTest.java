package io.lynse.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;

class MemoryPlanTest {

    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"64, 512", "96, 24000", "512, 2048", "1024, 4096", "6144, 24576", "30720, 262144"})
    void theLimitsLeaveRoomForTheJvmAndTheCollector(long heapMib, long machineMib) {
        var plan = new MemoryPlan(heapMib * MIB, machineMib * MIB);

        assertThat(plan.limit(MemoryRegion.HEAP)).isLessThan(plan.heapBytes() / 4 * 3);
        assertThat(plan.heapBytes() + plan.limit(MemoryRegion.OFF_HEAP))
                .isLessThan(plan.machineBytes());
    }

    @ParameterizedTest
    @CsvSource({"64, 512", "96, 24000", "512, 512", "512, 1024", "1024, 4096", "8192, 4096"})
    void eachUseCanReachItsMaximumAlone(long heapMib, long machineMib) {
        var plan = new MemoryPlan(heapMib * MIB, machineMib * MIB);

        for (MemoryUse use : MemoryUse.values()) {
            if (use == MemoryUse.SYSLOG) continue;
            assertThat(new MemoryPool(plan).open(use).tryReserve(plan.bytesMax(use)))
                    .as(use.name())
                    .isTrue();
        }
    }

    @Test
    void labelsAreUniqueWithinARegion() {
        assertThat(Arrays.stream(MemoryUse.values()).map(use -> use.region() + " " + use.label()))
                .doesNotHaveDuplicates();
    }
}
