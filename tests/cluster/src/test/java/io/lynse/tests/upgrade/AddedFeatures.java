package io.lynse.tests.upgrade;

import java.io.IOException;
import java.util.List;

/** The stored features that a release adds to those that every upgrade test uses. */
interface AddedFeatures {
    AddedFeatures NONE = new AddedFeatures() {};

    /** Stores the first data, while every node runs the previous release. */
    default void create() throws IOException {}

    /** Returns whether a stream of {@link #create} has open blocks, and gets no further events. */
    default boolean hasIdleStreams() {
        return false;
    }

    /** Returns the writes and reads to repeat during the upgrade. */
    default List<ContinuousLoad.Operation> operations() {
        return List.of();
    }

    /** Runs after each restart of a rolling upgrade or a rollback of all nodes. */
    default void continueAfterRestart() throws IOException {}

    /** Runs when every node is upgraded, and the finalization is pending. */
    default void continueAfterUpgrade() throws IOException {}

    /** Runs when every node is rolled back. */
    default void continueAfterRollback() throws IOException {}

    /** Continues the work that the previous release has begun. The load is still running. */
    default void continueAfterFinalization() throws IOException {}

    /** Writes data that only the finalized cluster accepts. The load is still running. */
    default void useNewFormats() throws IOException {}

    /** Returns the checks that a backup must pass if it begins after this call. */
    default List<ContinuousLoad.Operation> backupChecks() {
        return List.of();
    }

    /** Verifies all data. No write may be running. */
    default void verifyAll() throws IOException {}
}
