package io.lynse.cli.csv;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * Samples of the target collection. CSV cells have no types, so they take the types of these
 * values.
 */
public interface StoredValues {

    /** The samples of a collection that does not exist. */
    StoredValues NONE =
            new StoredValues() {
                @Override
                public List<JsonNode> ids() {
                    return List.of();
                }

                @Override
                public List<JsonNode> field(String name) {
                    return List.of();
                }
            };

    List<JsonNode> ids();

    /** Returns some values of a field, other than null. */
    List<JsonNode> field(String name);
}
