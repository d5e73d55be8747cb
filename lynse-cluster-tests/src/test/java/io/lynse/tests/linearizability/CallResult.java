package io.lynse.tests.linearizability;

/** What a client learned. */
sealed interface CallResult {

    /** @param state of what was read */
    record Saw(Object state) implements CallResult {}

    /** @param to the lease; the id of the collection; the first of the ids; the dimension; the name of the database */
    record Changed(Object to) implements CallResult {}

    /** It was so already. */
    record Unchanged() implements CallResult {}

    record Refused() implements CallResult {}

    CallResult UNCHANGED = new Unchanged();
    CallResult REFUSED = new Refused();
}
