package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;

class EngineSettingsTest {

    private final EngineSettings defaults = EngineSettings.of(Path.of("data"));

    @Test
    void defaults() {
        assertThat(defaults.flushThresholds())
                .isEqualTo(new FlushThresholds(20_000, 48 << 20, 300_000, Duration.ofSeconds(5)));
        assertThat(defaults.memtableBytesMax())
                .isEqualTo(
                        MemoryPlan.ofThisProcess().bytesMax(MemoryUse.OFF_HEAP_VECTOR_MEMTABLES));
        assertThat(defaults.queueBytesMax()).isEqualTo(64 << 20);
        assertThat(defaults.queueWait()).isEqualTo(Duration.ofSeconds(5));
        assertThat(defaults.checkpointInterval()).isEqualTo(Duration.ofSeconds(30));
        assertThat(defaults.checkpointLogBytes()).isEqualTo(512 << 20);
        assertThat(defaults.searchThreads()).isEqualTo(Runtime.getRuntime().availableProcessors());
        assertThat(defaults.searchQueueMax()).isEqualTo(1024);
        assertThat(defaults.quantization().rowsMin()).isEqualTo(16_384);
        assertThat(defaults.quantization().bytesMax()).isPositive();
        assertThat(defaults.quantization().warmUp()).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.toBuilder().flushRows(0).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FlushThresholds(1, 0, 1, Duration.ofSeconds(1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FlushThresholds(1, 1, 0, Duration.ofSeconds(1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FlushThresholds(1, 1, 1, Duration.ZERO));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        defaults.toBuilder()
                                .flushThresholds(FlushThresholds.DEFAULT)
                                .memtableBytesMax(0)
                                .build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.toBuilder().queueBytesMax(0).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.toBuilder().queueWait(Duration.ofSeconds(-1)).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.toBuilder().checkpointInterval(Duration.ZERO).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.toBuilder().searchThreads(0).searchQueueMax(1).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.toBuilder().searchThreads(1).searchQueueMax(0).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new QuantizationSettings(0, 0, Duration.ZERO));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new QuantizationSettings(1, -1, Duration.ZERO));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new QuantizationSettings(1, 0, Duration.ofSeconds(-1)));
    }
}
