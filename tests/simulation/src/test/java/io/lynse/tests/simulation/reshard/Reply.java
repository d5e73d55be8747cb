package io.lynse.tests.simulation.reshard;

import io.lynse.error.LynseError;

import java.util.function.Consumer;

/** The result of a call to a shard group or to the metadata. */
sealed interface Reply<T> {
    Reply<Boolean> DONE = new Success<>(true);

    record Success<T>(T value) implements Reply<T> {}

    record Rejection<T>(LynseError error) implements Reply<T> {}

    /** The call may have taken effect, or may still take effect. */
    record Timeout<T>() implements Reply<T> {}

    static <T> Reply<T> of(T value) {
        return new Success<>(value);
    }

    default void ifSuccessOrElse(Consumer<T> then, Runnable otherwise) {
        if (this instanceof Success<T>(T value)) {
            then.accept(value);
        } else {
            otherwise.run();
        }
    }
}
