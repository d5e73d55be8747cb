package io.lynse.tests.architecture.bad.ingest;

import io.lynse.tests.architecture.bad.wire.v1.Message;

public final class IngestWithMessage {
    Object see() {
        return Message.class;
    }
}
