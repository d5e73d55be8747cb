package io.lynse.tests.architecture.bad.embeddings;

import io.lynse.tests.architecture.bad.http.Databases;

public final class EmbeddingKnowsHttp {
    Object see() {
        return Databases.class;
    }
}
