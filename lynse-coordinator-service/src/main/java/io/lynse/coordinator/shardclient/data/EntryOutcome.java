package io.lynse.coordinator.shardclient.data;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

/** The result of applying an entry. Every retry with the same write id gets the same result. */
public sealed interface EntryOutcome<T> {

    record Done<T>(T value) implements EntryOutcome<T> {}

    /** The entry was rejected and changed nothing. */
    record Rejected<T>(LynseError error) implements EntryOutcome<T> {}

    /**
     * Returns the value.
     *
     * @throws LynseException if the entry was rejected
     */
    default T orThrow() {
        return switch (this) {
            case Done<T>(T value) -> value;
            case Rejected<T>(LynseError error) -> throw new LynseException(error);
        };
    }
}
