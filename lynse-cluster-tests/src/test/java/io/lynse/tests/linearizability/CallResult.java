package io.lynse.tests.linearizability;

/** The result of a call, as the client sees it. */
sealed interface CallResult {

    /** A read returned this state. */
    record Saw(Object state) implements CallResult {}

    /**
     * A command changed the state.
     *
     * @param to the new lease, collection id, first allocated id, dimension or database name, depending on the command
     */
    record Changed(Object to) implements CallResult {}

    /** A command was accepted but had no effect. */
    record Unchanged() implements CallResult {}

    record Refused() implements CallResult {}

    CallResult UNCHANGED = new Unchanged();
    CallResult REFUSED = new Refused();
}
