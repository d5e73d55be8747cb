package io.lynse.tests.architecture.bad.ingest;

import jakarta.servlet.Filter;

public final class IngestWithServlet {
    Object see() {
        return Filter.class;
    }
}
