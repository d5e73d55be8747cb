package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.IdempotencyKey;

import org.junit.jupiter.api.Test;

class RetryKeysTest {
    private static final RetryKeys.Attempt KEY =
            new RetryKeys.Attempt(new IdempotencyKey("key"), 3);

    private final RetryKeys keys = new RetryKeys();

    @Test
    void onlyOneRetryGetsTheKeyOfAFailedRequest() {
        keys.put(1, KEY, 0);

        assertThat(keys.take(2, 0)).isNull();
        assertThat(keys.take(1, 0)).isEqualTo(KEY);
        assertThat(keys.take(1, 0)).isNull();
    }

    @Test
    void oldKeysAreDropped() {
        for (int request = 0; request <= RetryKeys.REQUESTS_MAX; request++)
            keys.put(request, KEY, 0);

        assertThat(keys.take(0, 0)).isNull();
        assertThat(keys.take(1, RetryKeys.LIFETIME.toNanos() - 1)).isEqualTo(KEY);
        assertThat(keys.take(2, RetryKeys.LIFETIME.toNanos())).isNull();
    }
}
