package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;

class ShortageRetryTest {

    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger backoffs = new AtomicInteger();

    @Test
    void retriesUntilSpaceIsAvailable() {
        ShortageRetry.run(
                () -> {
                    if (attempts.incrementAndGet() < 4) throw wrapped("No space left on device");
                },
                () -> backoffs.incrementAndGet() > 0);
        assertThat(attempts).hasValue(4);
        assertThat(backoffs).hasValue(3);
    }

    @Test
    void stopsRetryingOnShutdown() {
        assertThatThrownBy(() ->
                        ShortageRetry.run(
                                () -> {
                                    attempts.incrementAndGet();
                                    throw wrapped("No space left on device");
                                },
                                () -> backoffs.incrementAndGet() < 2))
                .isInstanceOf(LynseException.class);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void doesNotRetryOtherIoErrors() {
        assertThatThrownBy(() ->
                        ShortageRetry.run(
                                () -> {
                                    attempts.incrementAndGet();
                                    throw wrapped("Input/output error");
                                },
                                () -> backoffs.incrementAndGet() > 0))
                .isInstanceOf(LynseException.class);
        assertThat(attempts).hasValue(1);
        assertThat(backoffs).hasValue(0);
    }

    /** Wraps an I/O error in the same way as the membership store. */
    private static LynseException wrapped(String message) {
        return new LynseException(
                new LynseError.Internal("cannot write"),
                new UncheckedIOException(new IOException(message)));
    }
}
