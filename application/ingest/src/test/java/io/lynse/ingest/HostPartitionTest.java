package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostPartitionTest {
    @ParameterizedTest
    @CsvSource({",197,1", "foobar,104,0", "api-01,193,9", "web-01,135,3", "nœud-1,126,8"})
    void hashesTheHostWithUnsignedFnv1a(@Nullable String host, int of256, int of10) {
        LogEvent event = new LogEvent().reset("line");
        if (host != null) event.set(LogEvent.HOST, FieldType.STRING, host);
        assertThat(HostPartition.of(event, 256)).isEqualTo(of256);
        assertThat(HostPartition.of(event, 10)).isEqualTo(of10);
    }
}
