package io.lynse.tests.architecture.bad.ingest;

import org.springframework.context.ApplicationContext;

public final class IngestWithSpring {
    Object see() {
        return ApplicationContext.class;
    }
}
