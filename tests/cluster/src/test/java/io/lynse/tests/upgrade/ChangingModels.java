package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A native collection with a declared index, the index parameter {@code on_disk}, and one named
 * vector. Each change of the model adds a vector field, and removes the previous one.
 */
final class ChangingModels {
    private static final int ROWS = 100;
    private static final Map<String, String> DECLARED_INDEX = Map.of("lynse.index.n", "value");

    private final RoundRobin client;
    private final NumberedRows rows;
    private int model;

    ChangingModels(RoundRobin client) {
        this.client = client;
        rows = new NumberedRows(client, "models", "HNSW-L2");
    }

    void create(Api api) throws IOException {
        rows.create(api, ROWS);
        rows.buildIndex(Map.of("on_disk", true));
        call(
                "/required_collection",
                Map.of("dim", NumberedRows.DIMENSION, "properties", DECLARED_INDEX));
        addField();
        changeModel();
    }

    void changeModel() throws IOException {
        verify(model);
        model++;
        addField();
        call("/remove_vector_field", Map.of("field_name", field(model - 1)));
    }

    void checkpoint() throws IOException {
        rows.checkpoint();
    }

    /** Returns a check of the current contents, which later changes do not affect. */
    ContinuousLoad.Operation currentContents() {
        int expectedModel = model;
        return () -> verify(expectedModel);
    }

    private void addField() throws IOException {
        call("/create_vector_field", Map.of("field_name", field(model), "dim", 1, "metric", "l2"));
        List<Integer> ids = IntStream.range(0, ROWS).boxed().toList();
        var vectors = ids.stream().map(id -> List.of(id + model)).toList();
        call(
                "/add_named_vectors",
                Map.of("field_name", field(model), "ids", ids, "vectors", vectors));
    }

    private void verify(int model) throws IOException {
        rows.verifyRows();
        JsonNode fields =
                call("/list_vector_fields", Map.of("include_params", true)).required("fields");
        assertThat(fields.findValuesAsString("name")).containsExactly("default", field(model));
        assertThat(fields.at("/0/params/on_disk").asBoolean(false)).as("on_disk").isTrue();
        var search = Map.of("vector_field", field(model), "vector", List.of(model), "k", ROWS);
        assertThat(call("/search", search).requiredAt("/items/ids"))
                .map(JsonNode::asInt)
                .isEqualTo(IntStream.range(0, ROWS).boxed().toList());
        JsonNode properties = call("/get_collection_config", Map.of()).at("/config/properties");
        DECLARED_INDEX.forEach(
                (key, value) -> assertThat(properties.path(key).asString()).isEqualTo(value));
    }

    private JsonNode call(String route, Map<String, ?> arguments) throws IOException {
        return client.call(route, rows.request(arguments));
    }

    private static String field(int model) {
        return "model-" + model;
    }
}
