package io.lynse.query.source;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The result of I/O that has been started. A scan starts many reads before it waits for the first,
 * so their latencies overlap.
 */
public interface Pending<T> extends AutoCloseable {
    /** Waits with {@link ScanWait}, and decodes the result on the calling thread. */
    T await();

    /** Frees the buffers, and drops the requests that have not been sent. Idempotent. */
    @Override
    default void close() {}

    /** Applies a function in each call of {@link #await}. */
    default <R> Pending<R> map(Function<T, R> function) {
        return of(() -> function.apply(await()), this::close);
    }

    static <T> Pending<T> of(Supplier<T> await, Runnable close) {
        return new Pending<>() {
            @Override
            public T await() {
                return await.get();
            }

            @Override
            public void close() {
                close.run();
            }
        };
    }
}
