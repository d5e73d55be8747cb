package io.lynse.tests.architecture.bad.shippers;

import io.lynse.tests.architecture.bad.wire.v1.Message;

public final class ShipperWithMessage {
    Object see() {
        return Message.class;
    }
}
