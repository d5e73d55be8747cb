package io.lynse.cli.adopt;

import io.lynse.model.index.IndexMode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The index of a vector field.
 *
 * @param params a JSON object
 */
record Index(String mode, JsonNode params) {

    /** Reads an element of the response of {@code /list_vector_fields}. */
    static Index of(JsonNode field) {
        return new Index(field.path("index_mode").stringValue(), field.path("params"));
    }

    static Index withoutParams(String mode) {
        return new Index(mode, JsonNodeFactory.instance.objectNode());
    }

    /**
     * Returns the index that the destination must have if the source has this one. An index that a
     * user chose in the destination is kept. An approximate index cannot be built without rows, so
     * a collection without rows gets a flat index with the same metric.
     *
     * @param isMain whether the field is the main vector, whose mode cannot be set at its creation
     */
    Index chooseForDestination(Index existing, boolean isMain, boolean hasRows) {
        IndexMode parsed = IndexMode.parse(mode).orElse(IndexMode.DEFAULT);
        Index flat = withoutParams(IndexMode.flat(parsed.metric()).text());
        boolean isPlaceholder =
                isMain
                        && (existing.equals(flat)
                                || existing.equals(withoutParams(IndexMode.DEFAULT.text())));
        if (!isPlaceholder && !existing.equals(withoutParams(mode))) return existing;
        if (hasRows || !parsed.approximate()) return this;
        return isPlaceholder ? flat : existing;
    }

    @Override
    public String toString() {
        return params.isEmpty() ? mode : mode + " " + params;
    }
}
