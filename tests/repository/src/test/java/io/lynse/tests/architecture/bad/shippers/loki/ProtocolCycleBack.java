package io.lynse.tests.architecture.bad.shippers.loki;

import io.lynse.tests.architecture.bad.shippers.otlp.ProtocolCycle;

public final class ProtocolCycleBack {
    Object see() {
        return ProtocolCycle.class;
    }
}
