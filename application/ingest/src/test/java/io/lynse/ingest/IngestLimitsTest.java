package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IngestLimitsTest {
    @Test
    void onlyALargeBodyMayExpandBeyondTheLimitOfABody() {
        assertThat(IngestLimits.expandedBytesMax(190_000)).isEqualTo(100 << 20);
        assertThat(IngestLimits.expandedBytesMax(100 << 20)).isEqualTo(300 << 20);
    }
}
