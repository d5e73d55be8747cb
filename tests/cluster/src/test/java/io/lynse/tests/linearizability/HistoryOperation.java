package io.lynse.tests.linearizability;

/**
 * One call as its client observed it. Times are in nanoseconds, from a single monotonic clock.
 *
 * @param <C> the call
 * @param <A> the result
 */
record HistoryOperation<C, A>(int client, C call, long invoked, Outcome<A> outcome) {

    sealed interface Outcome<A> {
        record Completed<A>(A result, long returned) implements Outcome<A> {}

        /** The call took effect at some time after its invocation, or never. */
        record Unknown<A>() implements Outcome<A> {}
    }

    static <C, A> HistoryOperation<C, A> completed(
            int client, C call, long invoked, A result, long returned) {
        if (returned < invoked) {
            throw new IllegalArgumentException("call returned before it was invoked: " + call);
        }
        return new HistoryOperation<>(
                client, call, invoked, new Outcome.Completed<>(result, returned));
    }

    static <C, A> HistoryOperation<C, A> unknown(int client, C call, long invoked) {
        return new HistoryOperation<>(client, call, invoked, new Outcome.Unknown<>());
    }

    /** Returns whether this operation returned before the other was invoked. */
    boolean precedes(HistoryOperation<?, ?> other) {
        return outcome instanceof Outcome.Completed<A>(_, long returned)
                && returned < other.invoked;
    }

    HistoryOperation<C, A> withResult(A other) {
        return switch (outcome) {
            case Outcome.Completed<A>(_, long returned) ->
                    completed(client, call, invoked, other, returned);
            case Outcome.Unknown<A> _ ->
                    throw new IllegalArgumentException("operation did not complete: " + call);
        };
    }
}
