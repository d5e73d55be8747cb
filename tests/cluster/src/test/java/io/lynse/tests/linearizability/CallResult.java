package io.lynse.tests.linearizability;

/** The result of a call, as the client sees it. */
sealed interface CallResult {

    /** A read returned this state. */
    record Observed(Object state) implements CallResult {}

    /**
     * A command changed the state.
     *
     * @param value the new lease, collection id, first allocated id, dimension or database name,
     *     depending on the command
     */
    record Changed(Object value) implements CallResult {}

    /** A command was accepted but had no effect. */
    record Unchanged() implements CallResult {}

    record Rejected() implements CallResult {}

    CallResult UNCHANGED = new Unchanged();
    CallResult REJECTED = new Rejected();
}
