package io.lynse.http.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class StreamMeterTest {
    private static final StoredItem STREAM = new StoredItem.Events("s");

    private record Group(String name) implements QueryShard {
        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            throw new AssertionError("the meter reads the sizes of this test");
        }
    }

    private volatile Map<String, Long> bytesByAvailableGroup = Map.of();
    private final StreamMeter meter =
            new StreamMeter((group, _) -> {
                Long bytes = bytesByAvailableGroup.get(group.name());
                if (bytes == null) throw new IllegalStateException("down");
                return List.of(new StreamSummary("s", 1, 0, 0, bytes, 1, 1, 0, 0, 0, 0));
            });

    @Test
    void anUnavailableGroupKeepsItsSizeWhileTheOthersChange() {
        assertThat(measure(Map.of("a", 100L, "b", 20L)).isComplete()).isTrue();

        Measurement duringOutage = measure(Map.of("a", 3L));

        assertThat(duringOutage.bytes()).isEqualTo(Map.of(STREAM, 23L));
        assertThat(duringOutage.isComplete()).isFalse();
    }

    @Test
    void withoutAnyResponseEveryStreamIsUnknown() {
        measure(Map.of("a", 100L, "b", 20L));

        assertThat(measure(Map.of()).isUnknown()).accepts(STREAM);
    }

    private Measurement measure(Map<String, Long> available) {
        bytesByAvailableGroup = available;
        return meter.measure(
                List.of(new Group("a"), new Group("b")), Deadline.after(Duration.ofMinutes(1)));
    }
}
