package io.lynse.coordinator.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class SingleDownloadTest {
    private final List<Long> reserved = new ArrayList<>();
    private final SingleDownload download = new SingleDownload(reserved::add);

    @Test
    void theSecondResponseIsRefusedBeforeItTakesMemory() {
        assertThat(receive(10)).isEqualTo(10);
        for (int call = 0; call < 2; call++)
            assertThatThrownBy(() -> receive(20)).isInstanceOf(LynseException.class);
        assertThat(reserved).containsExactly(10L);
    }

    @Test
    void aRetryDownloadsAfterABrokenDownload() {
        assertThatThrownBy(() ->
                        download.run(reserve -> {
                            reserve.accept(10);
                            throw new IllegalStateException("connection reset");
                        }))
                .isInstanceOf(IllegalStateException.class);
        assertThat(receive(20)).isEqualTo(20);
        assertThat(reserved).containsExactly(10L, 20L);
    }

    private long receive(long bytes) {
        return download.run(reserve -> {
            reserve.accept(bytes);
            return bytes;
        });
    }
}
