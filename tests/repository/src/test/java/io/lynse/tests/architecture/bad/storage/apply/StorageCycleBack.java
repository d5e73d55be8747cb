package io.lynse.tests.architecture.bad.storage.apply;

import io.lynse.tests.architecture.bad.storage.log.StorageCycle;

public final class StorageCycleBack {
    Object see() {
        return StorageCycle.class;
    }
}
