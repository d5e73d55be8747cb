package io.lynse.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lynse.http.error.HttpRejection;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class KeyUsageTest {

    private final AtomicLong nanos = new AtomicLong();
    private final KeyUsage usage = new KeyUsage("shop", nanos::get);

    private boolean admits(KeyQuota quota, boolean ingests, long bytes) {
        return catchThrowableOfType(HttpRejection.class, () -> usage.admit(quota, ingests, bytes))
                == null;
    }

    private void pass(long millis) {
        nanos.addAndGet(Duration.ofMillis(millis).toNanos());
    }

    @Test
    void aKeyAtItsQuotaHasABoundedAllowanceForLoadControl() {
        KeyQuota quota = KeyQuota.parse(List.of("requests_per_second=1"));
        assertThat(admits(quota, true, 7)).isTrue();
        assertThat(admits(quota, true, 7)).isFalse();

        for (int i = 0; i < 10; i++) assertThat(usage.tryAdmitFree(quota)).isTrue();

        assertThat(usage.tryAdmitFree(quota)).isFalse();
        assertThat(usage.requests()).isEqualTo(2);
        assertThat(usage.ingestBytes()).isEqualTo(7);
        assertThat(usage.refusals(KeyQuota.Kind.REQUESTS_PER_SECOND)).isOne();
    }

    @Test
    void keysBeyondTheLimitShareTheirSeriesButNotTheirQuotas() {
        var meters = new SimpleMeterRegistry();
        var registry = new UsageRegistry(meters);
        KeyQuota quota = KeyQuota.parse(List.of("concurrent_queries=1"));

        for (int i = 0; i < UsageRegistry.LABELLED_KEYS_MAX + 3; i++)
            registry.of("key" + i).beginQuery(quota);

        String name = "lynse.key.active.queries";
        assertThat(meters.get(name).gauges()).hasSize(UsageRegistry.LABELLED_KEYS_MAX + 1);
        assertThat(meters.get(name).tag("key", "(other)").gauge().value()).isEqualTo(3);
    }

    @Test
    void admitsTheRateAndABurstOfOneSecondHoweverOftenAClientRetries() {
        KeyQuota quota = KeyQuota.parse(List.of("requests_per_second=10"));
        pass(3_600_000);

        int admitted = 0;
        for (int millis = 0; millis < 5_050; millis++, pass(1)) {
            if (admits(quota, false, 0)) admitted++;
        }

        assertThat(admitted).isEqualTo(10 + 50);
    }

    @Test
    void aBodyAboveTheRatePassesAndDelaysOnlyLaterIngest() {
        KeyQuota quota = KeyQuota.parse(List.of("ingest_bytes_per_second=1kb"));

        assertThat(admits(quota, true, 3 * 1024)).isTrue();
        usage.addIngestBytes(quota, 2 * 1024);

        pass(3_900);
        assertThat(admits(quota, true, 1)).isFalse();
        assertThat(admits(quota, false, 1 << 20)).isTrue();
        pass(200);
        assertThat(admits(quota, true, 1)).isTrue();
    }
}
