package io.lynse.tests.architecture.bad.ingest;

import io.lynse.tests.architecture.bad.http.Databases;

public final class IngestKnowsHttp {
    Object see() {
        return Databases.class;
    }
}
