package io.lynse.streams.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

class RequestLimitTest {
    private static final LynseException THROTTLED =
            new LynseException(
                    new LynseError.Unavailable(
                            "SlowDown", Duration.ZERO, ReasonCode.STORE_UNAVAILABLE));

    private final AtomicLong clock = new AtomicLong();
    private final RequestLimit limit = new RequestLimit(clock::get, Duration.ZERO);

    /** Nests up to 16 requests that succeed, and returns how many were admitted. */
    private int admitted(int running) {
        int[] count = {running};
        try {
            if (running < 16) limit.run(() -> count[0] = admitted(running + 1));
        } catch (LynseException refused) {
            assertThat(refused).isSameAs(THROTTLED);
        }
        return count[0];
    }

    @Test
    void aFailureLowersTheParallelismUntilTheStoreRecovers() {
        assertThat(admitted(0)).isEqualTo(16);
        assertThatThrownBy(() ->
                        limit.run(() -> {
                            throw THROTTLED;
                        }))
                .isSameAs(THROTTLED);
        assertThat(admitted(0)).isEqualTo(2);
        assertThat(admitted(0)).isEqualTo(4);
        clock.addAndGet(RequestLimit.RECOVERY_TIME.toNanos());
        assertThat(admitted(0)).isEqualTo(16);
    }
}
