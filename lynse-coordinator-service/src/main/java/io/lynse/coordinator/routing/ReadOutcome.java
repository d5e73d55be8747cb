package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;

/** The outcome of one read call to one member. */
sealed interface ReadOutcome<T> {
    record Succeeded<T>(T result, MemberImage member) implements ReadOutcome<T> {}

    record Failed<T>(LynseError error) implements ReadOutcome<T> {}
}
