package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

class StreamBytesTest {
    private static final List<StreamSummary> PARTS =
            List.of(
                    new StreamSummary("buffered", 9, 2, 900, 100, 1, 1, 0, 1, 0, 20),
                    new StreamSummary("flushed", 7, 0, 700, 50, 1, 1, 0, 1, 0, 0));

    @Test
    void theTotalHasTheSegmentsAndBufferedEventsOfAllGroups() {
        var parts = new ArrayList<>(PARTS);
        parts.addAll(read(ShardResponse.streams(PARTS)));

        assertThat(StreamSummary.totalBytes(parts))
                .isEqualTo(Map.of("buffered", 240L, "flushed", 100L));
    }

    @Test
    void aStreamWithBufferedEventsOnAnOlderMemberHasNoTotal() {
        byte[] response = ShardResponse.streams(PARTS);
        var parts = new ArrayList<>(PARTS);
        // Each of the two sizes at the end takes one byte.
        parts.addAll(read(Arrays.copyOf(response, response.length - 2)));

        assertThat(StreamSummary.totalBytes(parts)).isEqualTo(Map.of("flushed", 100L));
    }

    private static List<StreamSummary> read(byte[] response) {
        return ShardResponse.readStreams(ShardResponse.open(response));
    }
}
