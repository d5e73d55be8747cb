package io.lynse.tests.architecture.bad.events;

import io.lynse.tests.architecture.bad.engine.Engine;

public final class EventKnowsEngine {
    Object see() {
        return Engine.class;
    }
}
