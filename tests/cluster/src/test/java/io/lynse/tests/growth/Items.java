package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.soak.RetryingClient;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * A client of the collection that the tests reshard. It retries as the guides advise. Thread-safe.
 */
record Items(RetryingClient nativeApi, RetryingClient qdrantApi) {
    static final String DATABASE = "qdrant";
    static final String NAME = "items";
    static final String ALIAS = "current";

    private static final String BINARY = "application/octet-stream";
    private static final String NAMES = "?database_name=" + DATABASE + "&collection_name=" + NAME;

    Items(List<Api> nativePorts, List<Api> qdrantPorts) {
        this(new RetryingClient(nativePorts, 1), new RetryingClient(qdrantPorts, 1));
    }

    /** Calls a native route of the collection, and returns the {@code params} of the response. */
    JsonNode call(String path, Map<String, ?> arguments) {
        var names = Map.of("database_name", DATABASE, "collection_name", NAME);
        return nativeApi.post(path, RequestBodies.merge(names, arguments)).path("params");
    }

    /** Calls a native route of the database. */
    JsonNode callDatabase(String path, Map<String, ?> arguments) {
        return nativeApi
                .post(path, RequestBodies.merge(Map.of("database_name", DATABASE), arguments))
                .path("params");
    }

    JsonNode postBinary(String path, String query, byte[] body) {
        return nativeApi.send("POST", path + NAMES + "&" + query, BINARY, body).params();
    }

    /** Calls a route of the Qdrant-compatible API, and returns the {@code result}. */
    JsonNode qdrant(String method, String path, Map<String, ?> body) {
        return qdrantApi
                .send(method, path, "application/json", Api.JSON.writeValueAsBytes(body))
                .json()
                .required("result");
    }

    JsonNode get(String path) {
        return nativeApi.send("GET", path, "application/json", new byte[0]).json();
    }

    void writeBlob(String key, String content) {
        postBinary("/write_blob", "key=" + key, content.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads a blob that must exist. */
    String readBlob(String key) {
        return nativeApi
                .send("GET", "/read_blob" + NAMES + "&key=" + key, BINARY, new byte[0])
                .text();
    }

    List<String> blobKeys() {
        return call("/list_blobs", Map.of())
                .required("keys")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    int countLive(String where) {
        return call("/count", Map.of("where", where)).required("count").asInt();
    }

    /** A stored row, live or deleted. */
    record Row(
            JsonNode id, JsonNode vector, JsonNode fields, JsonNode attachments, boolean deleted) {}

    /** Returns the rows in insertion order. No write may change the selected rows meanwhile. */
    List<Row> rows(Map<String, ?> selection) {
        var deleted = new HashSet<JsonNode>();
        call("/list_deleted_ids", Map.of()).required("ids").forEach(deleted::add);
        var rows = new ArrayList<Row>();
        Map<String, Object> body =
                RequestBodies.merge(selection, Map.of("limit", 2500, "include_attachments", true));
        while (true) {
            JsonNode page = call("/query_vectors", body);
            JsonNode triple = page.required("result");
            for (int i = 0; i < triple.required(1).size(); i++) {
                JsonNode id = triple.required(1).required(i);
                rows.add(
                        new Row(
                                id,
                                triple.required(0).required(i),
                                triple.required(2).required(i),
                                page.required("attachments").required(i),
                                deleted.contains(id)));
            }
            if (page.required("next_cursor").isNull()) return rows;
            body.put("cursor", page.required("next_cursor"));
        }
    }

    /** Returns the entry of {@code /api/v1/collections}. The cluster has no other collection. */
    JsonNode overview() {
        JsonNode collections = get("/api/v1/collections").requiredAt("/data/collections");
        assertThat(collections).as("collections").hasSize(1);
        return collections.required(0);
    }

    /** Returns the shard groups that serve the collection. */
    List<String> groups() {
        return overview().required("groups").findValuesAsString("group");
    }

    /** Returns the number of rows in the graphs of one process. */
    static long linkedRows(Api node) throws IOException {
        return node.get("/metrics")
                .orFail("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("lynse_index_linked_rows{"))
                .mapToLong(line -> (long) Double.parseDouble(line.replaceAll(".* ", "")))
                .sum();
    }
}
