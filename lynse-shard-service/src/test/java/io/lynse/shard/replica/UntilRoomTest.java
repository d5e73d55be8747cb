package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UntilRoomTest {

    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger pauses = new AtomicInteger();

    @Test
    void isTriedAgainUntilThereIsRoom() {
        UntilRoom.run(() -> {
            if (attempts.incrementAndGet() < 4) throw wrapped("No space left on device");
        }, () -> pauses.incrementAndGet() > 0);
        assertThat(attempts).hasValue(4);
        assertThat(pauses).hasValue(3);
    }

    @Test
    void whoIsStoppingDoesNotWait() {
        assertThatThrownBy(() -> UntilRoom.run(() -> {
            attempts.incrementAndGet();
            throw wrapped("No space left on device");
        }, () -> pauses.incrementAndGet() < 2)).isInstanceOf(LynseException.class);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void aBrokenDiskIsNotTriedAgain() {
        assertThatThrownBy(() -> UntilRoom.run(() -> {
            attempts.incrementAndGet();
            throw wrapped("Input/output error");
        }, () -> pauses.incrementAndGet() > 0)).isInstanceOf(LynseException.class);
        assertThat(attempts).hasValue(1);
        assertThat(pauses).hasValue(0);
    }

    /** Wraps an I/O error in the same way as the membership store. */
    private static LynseException wrapped(String words) {
        return new LynseException(new LynseError.Internal("cannot write"), new UncheckedIOException(new IOException(words)));
    }
}
