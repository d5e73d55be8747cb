package io.lynse.tests.architecture.bad.storage.log;

import io.lynse.tests.architecture.bad.storage.apply.StorageCycleBack;

public final class StorageCycle {
    Object see() {
        return StorageCycleBack.class;
    }
}
