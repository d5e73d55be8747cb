package io.lynse.tests.architecture.bad.snapshots;

import io.lynse.tests.architecture.bad.engine.Engine;

public final class SnapshotKnowsEngine {
    Object see() {
        return Engine.class;
    }
}
