package io.lynse.engine.vector.quantized;

import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;

import java.time.Duration;

/**
 * Controls which segments are quantized for faster scans.
 *
 * @param rowsMin the segment size that triggers quantization. Smaller segments are not quantized
 *     until a larger one has been.
 * @param bytesMax the off-heap limit for all quantized vectors. With 0, quantization is disabled.
 * @param warmUp the maximum time that the first quantization waits for the kernels to be compiled,
 *     or zero to skip the warm-up
 */
public record QuantizationSettings(int rowsMin, long bytesMax, Duration warmUp) {

    public QuantizationSettings {
        if (rowsMin < 1) {
            throw new IllegalArgumentException("rowsMin must be at least 1: " + rowsMin);
        }
        if (bytesMax < 0) {
            throw new IllegalArgumentException("bytesMax must not be negative: " + bytesMax);
        }
        if (warmUp.isNegative()) {
            throw new IllegalArgumentException("warmUp must not be negative: " + warmUp);
        }
    }

    /**
     * Returns the defaults. The threshold is 16,384 rows, because smaller scans take about a
     * millisecond and the warm-up would compete with them. The warm-up is 3 s.
     */
    public static QuantizationSettings defaults() {
        return new QuantizationSettings(
                16_384,
                MemoryPlan.ofThisProcess().bytesMax(MemoryUse.OFF_HEAP_QUANTIZED_VECTORS),
                Duration.ofSeconds(3));
    }

    /** Returns these settings with quantization disabled. */
    public QuantizationSettings disabled() {
        return new QuantizationSettings(rowsMin, 0, warmUp);
    }
}
