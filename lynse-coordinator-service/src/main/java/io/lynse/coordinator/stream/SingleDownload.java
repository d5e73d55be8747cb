package io.lynse.coordinator.stream;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Lets only one call of a hedged read download its response, because a query reserves the memory of
 * one response per shard group. Thread-safe.
 */
final class SingleDownload {
    private final LongConsumer reserve;
    private final AtomicReference<@Nullable Object> owner = new AtomicReference<>();

    SingleDownload(LongConsumer reserve) {
        this.reserve = reserve;
    }

    /**
     * Runs a call, which passes the size of its response to the consumer before the download. If
     * the call fails, a later one can download.
     *
     * @throws LynseException Overloaded if another call has begun its download
     */
    <T> T run(Function<LongConsumer, T> call) {
        var self = new Object();
        try {
            return call.apply(bytes -> {
                if (!owner.compareAndSet(null, self)) {
                    throw new LynseException(
                            new LynseError.Overloaded(
                                    "another member is already sending the response",
                                    Duration.ZERO));
                }
                reserve.accept(bytes);
            });
        } catch (RuntimeException failure) {
            owner.compareAndSet(self, null);
            throw failure;
        }
    }
}
