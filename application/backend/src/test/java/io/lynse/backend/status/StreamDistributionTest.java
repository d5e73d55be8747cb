package io.lynse.backend.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;

class StreamDistributionTest {
    private static StreamDistribution.GroupStreams group(
            String name, long events, boolean current) {
        return new StreamDistribution.GroupStreams(
                name, List.of(new StreamSummary("main", events, 0, 0, 0, 1, 2, 0, 0, 0)), current);
    }

    /** Group {@code g1} receives the events without a host. */
    private static StreamDistribution of(long first, long second, long third) {
        return new StreamDistribution(
                List.of(
                        group("g0", first, true),
                        group("g1", second, true),
                        group("g2", third, true)),
                1);
    }

    @Test
    void aStreamCountsOnceButItsSegmentsCountInEveryGroup() {
        var status = new HashMap<String, Object>();
        of(1, 1, 1).addTo(status, 4);

        assertThat(status).containsEntry("index_count", 5L).containsEntry("segment_count", 6L);
    }

    @Test
    void skewStartsAboveThreeTimesTheAverageOfTheOtherGroups() {
        assertThat(of(3000, 1000, 1000).skewAdvice()).isEmpty();
        assertThat(of(3001, 1000, 1000).skewAdvice().orElseThrow())
                .contains("g0", "60%")
                .doesNotContain("X-Host");
    }

    @Test
    void theAdviceMentionsMissingHostsIfTheirGroupIsTheLargest() {
        assertThat(of(0, 1000, 0).skewAdvice().orElseThrow()).contains("g1", "100%", "X-Host");
    }

    @Test
    void fewEventsOneGroupAndUnknownCountsAreNotSkew() {
        assertThat(of(999, 0, 0).skewAdvice()).isEmpty();
        assertThat(new StreamDistribution(List.of(group("g0", 5000, true)), 0).skewAdvice())
                .isEmpty();
        assertThat(
                        new StreamDistribution(
                                        List.of(group("g0", 5000, true), group("g1", 0, false)), 0)
                                .skewAdvice())
                .isEmpty();
    }
}
