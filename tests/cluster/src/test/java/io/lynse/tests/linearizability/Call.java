package io.lynse.tests.linearizability;

import io.lynse.metadata.Command;

/** A client's call to the cluster metadata. */
sealed interface Call {

    /** Reads the whole state, confirmed by a quorum. */
    record Read() implements Call {}

    record Propose(Command command) implements Call {}

    static Call propose(Command command) {
        return new Propose(command);
    }
}
