package io.lynse.bench.cluster;

import java.util.Locale;

/** The encoding of vectors in a request, and of hits in its response. */
enum BodyFormat {
    JSON("application/json"),
    BINARY("application/octet-stream");

    private final String contentType;

    BodyFormat(String contentType) {
        this.contentType = contentType;
    }

    String contentType() {
        return contentType;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
