package io.lynse.tests.architecture.bad.storage;

import io.grpc.Status;

public final class StorageWithGrpc {
    Object see() {
        return Status.class;
    }
}
