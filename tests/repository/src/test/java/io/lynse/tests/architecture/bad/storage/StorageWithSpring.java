package io.lynse.tests.architecture.bad.storage;

import org.springframework.context.ApplicationContext;

public final class StorageWithSpring {
    Object see() {
        return ApplicationContext.class;
    }
}
