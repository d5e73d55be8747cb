package io.lynse.tests.architecture.bad.storage;

import io.lynse.tests.architecture.bad.engine.Engine;

public final class StorageKnowsEngine {
    Object see() {
        return Engine.class;
    }
}
