package io.lynse.tests.upgrade;

import java.io.IOException;
import java.util.List;

/** The stored features that a release adds to those that every upgrade test uses. */
interface AddedFeatures {
    AddedFeatures NONE = new AddedFeatures() {};

    /** Stores the first data, while every node runs the previous release. */
    default void create() throws IOException {}

    /** Returns the writes and reads to repeat during the upgrade. */
    default List<ContinuousLoad.Operation> operations() {
        return List.of();
    }

    /** Continues the work that the previous release has begun. The load is still running. */
    default void continueAfterFinalization() throws IOException {}

    /** Verifies all data. No write may be running. */
    default void verifyAll() throws IOException {}
}
