package io.lynse.tests.soak;

/** A client and the model of its data. One thread uses it at a time. */
interface Workload {
    /** Sends one round of writes and reads. */
    void runRound();

    /** Reads all data of this workload, and fails if the data differs from the model. */
    void verify();

    /** Runs the operations that are too expensive for each round. Follows {@link #verify}. */
    default void maintain() {}

    /** Returns whether the last verification found data that the cluster has yet to expire. */
    default boolean hasOverdueData() {
        return false;
    }
}
