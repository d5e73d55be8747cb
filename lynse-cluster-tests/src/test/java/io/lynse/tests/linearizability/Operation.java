package io.lynse.tests.linearizability;

/**
 * One call as its client observed it. Times are in nanoseconds, from a single monotonic clock.
 *
 * @param <C> the call
 * @param <A> the result
 */
record Operation<C, A>(int client, C call, long invoked, Outcome<A> outcome) {

    sealed interface Outcome<A> {
        record Answered<A>(A answer, long returned) implements Outcome<A> {}

        /** The call took effect at some time after its invocation, or never. */
        record Unknown<A>() implements Outcome<A> {}
    }

    static <C, A> Operation<C, A> answered(int client, C call, long invoked, A answer, long returned) {
        if (returned < invoked) throw new IllegalArgumentException("call returned before it was invoked: " + call);
        return new Operation<>(client, call, invoked, new Outcome.Answered<>(answer, returned));
    }

    static <C, A> Operation<C, A> unknown(int client, C call, long invoked) {
        return new Operation<>(client, call, invoked, new Outcome.Unknown<>());
    }

    /** Returns whether this operation returned before the other was invoked. */
    boolean precedes(Operation<?, ?> other) {
        return outcome instanceof Outcome.Answered<A>(_, long returned) && returned < other.invoked;
    }

    Operation<C, A> answering(A other) {
        return switch (outcome) {
            case Outcome.Answered<A>(_, long returned) -> answered(client, call, invoked, other, returned);
            case Outcome.Unknown<A> _ -> throw new IllegalArgumentException("operation did not complete: " + call);
        };
    }
}
