package io.lynse.tests.architecture.bad.alerts;

import io.lynse.tests.architecture.bad.http.Databases;

public final class AlertKnowsHttp {
    Object see() {
        return Databases.class;
    }
}
