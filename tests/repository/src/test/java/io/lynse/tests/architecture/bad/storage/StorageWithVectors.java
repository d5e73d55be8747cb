package io.lynse.tests.architecture.bad.storage;

import io.lynse.model.row.Vectors;

public final class StorageWithVectors {
    Object see() {
        return Vectors.class;
    }
}
