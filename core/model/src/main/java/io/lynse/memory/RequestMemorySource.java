package io.lynse.memory;

/** Creates the memory of each request. The caller must close it. */
@FunctionalInterface
public interface RequestMemorySource {

    /** Returns the memory for a request that changes nothing. */
    RequestMemory forRead();

    /** Returns the memory for a write. By default, reads and writes have the same budgets. */
    default RequestMemory forWrite() {
        return forRead();
    }
}
