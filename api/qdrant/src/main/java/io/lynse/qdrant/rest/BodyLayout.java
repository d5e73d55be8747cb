package io.lynse.qdrant.rest;

import io.lynse.http.codec.JsonTree;

/**
 * Locates the vectors in a request body, so that the parser reads them directly as floats. Arrays
 * of ids, sparse indices and payload numbers must keep their exact values.
 */
enum BodyLayout implements JsonTree.Layout {
    /** An object with keys that the API defines, or a list of such objects. */
    REQUEST,
    /** A vector, or an object with keys that the API defines. */
    QUERY,
    /** A list of ids and vectors. */
    EXAMPLES,
    /** A vector, or lists and maps of vectors. The client chooses the keys. */
    VECTORS,
    /** Arbitrary JSON. */
    PAYLOAD;

    @Override
    public BodyLayout member(String key) {
        return switch (this) {
            case PAYLOAD -> PAYLOAD;
            case VECTORS -> key.equals("indices") ? PAYLOAD : VECTORS;
            case REQUEST, QUERY, EXAMPLES ->
                    switch (key) {
                        case "payload", "payloads", "metadata", "defaults" -> PAYLOAD;
                        case "vector", "vectors", "values" -> VECTORS;
                        case "query", "nearest" -> QUERY;
                        case "positive", "negative" -> EXAMPLES;
                        default -> REQUEST;
                    };
        };
    }

    @Override
    public BodyLayout element() {
        return this == EXAMPLES ? QUERY : this;
    }

    @Override
    public boolean expectsVector() {
        return this == QUERY || this == VECTORS;
    }

    @Override
    public boolean allowsDuplicateKeys() {
        return this == PAYLOAD;
    }
}
