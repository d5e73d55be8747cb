package io.lynse.http.meter;

import static io.lynse.http.routetable.DeclaredRoutes.TABLE;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Objects;
import java.util.Set;

class RequestActivityTest {
    private static final RequestActivity.Counts IDLE =
            new RequestActivity.Counts(0, 0, 0, 0, 0, null, null);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final RequestActivity activity = new RequestActivity(registry);

    @Test
    void statusRequestsDoNotCount() {
        activity.record(TABLE.find("GET", "/api/v1/cluster/status"), 200, 1);
        activity.record(TABLE.find("GET", "/api/v1/cluster/health"), 503, 1);
        activity.record(TABLE.find("GET", "/api/v1/collections"), 200, 1);
        assertThat(activity.drain()).isEqualTo(IDLE);
    }

    @Test
    void eachRequestCountsInOneInterval() {
        activity.record(route(Trait.COUNTS_AS_SEARCH), 200, 1);
        activity.record(route(Trait.COUNTS_AS_SEARCH), 400, 1);
        activity.record(route(Trait.COUNTS_AS_LOG_QUERY), 200, Long.MAX_VALUE);
        activity.record(TABLE.find("POST", "/api/v1/ingest"), 503, 1);
        activity.recordRows(7);
        registry.counter("lynse.logs.ingest.events", "protocol", "a").increment(2);
        registry.counter("lynse.logs.ingest.events", "protocol", "b").increment(3);

        RequestActivity.Counts counts = activity.drain();
        assertThat(counts.queryLatency()).isNotNull();
        assertThat(counts)
                .isEqualTo(new RequestActivity.Counts(7, 5, 1, 1, 2, null, counts.queryLatency()));
        assertThat(activity.drain()).isEqualTo(IDLE);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 16_384, 777_777, 1_000_000_000})
    void percentilesAreWithinTheDocumentedError(long stepNanos) {
        for (int i = 1; i <= 100; i++)
            activity.record(route(Trait.COUNTS_AS_WRITE), 200, i * stepNanos);
        RequestActivity.Latency latency = Objects.requireNonNull(activity.drain().writeLatency());
        assertThat(latency.p50Millis()).isCloseTo(50 * stepNanos / 1e6, withinPercentage(1));
        assertThat(latency.p99Millis()).isCloseTo(99 * stepNanos / 1e6, withinPercentage(1));
    }

    private static RouteMatch route(Trait... traits) {
        return new RouteMatch("/x", true, Access.READ, Set.of(traits));
    }
}
