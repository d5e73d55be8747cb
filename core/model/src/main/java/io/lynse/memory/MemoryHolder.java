package io.lynse.memory;

import io.lynse.error.LynseError;

/** A query that holds memory, and gives it back if it is cancelled. */
public interface MemoryHolder {

    /** Returns the name of the API key that sent the query, or an empty string. */
    String owner();

    /** Cancels the query, and returns false if it was already cancelled. Must not block. */
    boolean cancel(LynseError why);

    boolean isCancelled();
}
