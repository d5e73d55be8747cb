package io.lynse.tests.architecture.bad.shippers;

import io.lynse.tests.architecture.bad.engine.Engine;

public final class ShipperKnowsEngine {
    Object see() {
        return Engine.class;
    }
}
