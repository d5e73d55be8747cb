package io.lynse.tests.architecture.bad.shippers.otlp;

import io.lynse.tests.architecture.bad.shippers.loki.ProtocolCycleBack;

public final class ProtocolCycle {
    Object see() {
        return ProtocolCycleBack.class;
    }
}
