package io.lynse.tests.architecture.bad.loki;

import io.lynse.tests.architecture.bad.engine.Engine;

public final class LokiKnowsEngine {
    Object see() {
        return Engine.class;
    }
}
