package io.lynse.tests.architecture.bad.loki;

import io.lynse.tests.architecture.bad.wire.v1.Message;

public final class LokiWithMessage {
    Object see() {
        return Message.class;
    }
}
