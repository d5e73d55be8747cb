package io.lynse.tests.processes.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.processes.SharedServers.SharedCluster;
import io.lynse.tests.processes.SharedServers.SharedNode;

import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that each invalid request gets a clear error and changes nothing, both on a single node
 * and through a coordinator.
 */
@ExtendWith(SharedServers.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BadInputE2E {

    enum Server {
        NODE,
        COORDINATOR
    }

    private static final Map<String, Object> ROWS =
            Map.of("database_name", "bad", "collection_name", "rows");
    private static final String GOOD_ROW = "\"ids\":[7],\"vectors\":[[1,2,3,4]]";

    private final Api node;
    private final Api coordinator;

    BadInputE2E(SharedNode node, SharedCluster cluster) throws IOException {
        this.node = node.api();
        this.coordinator = cluster.api();
        for (Api api : List.of(this.node, coordinator)) {
            api.callWithRetry(
                    "/create_database", Map.of("database_name", "bad", "drop_if_exists", true));
            api.callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 4)));
            api.call(
                    "/add",
                    RequestBodies.merge(
                            ROWS,
                            Map.of(
                                    "ids",
                                    List.of(1),
                                    "vectors",
                                    List.of(List.of(1, 0, 0, 0)),
                                    "fields",
                                    List.of(Map.of("a", 1)))));
        }
    }

    /**
     * One invalid request.
     *
     * @param path the path, including the query
     * @param body a JSON string or a byte array
     * @param status the expected HTTP status
     * @param expectedMessage an expected fragment of the error message
     */
    record Case(String name, String path, Object body, int status, String expectedMessage) {
        @Override
        public String toString() {
            return name;
        }

        ApiResponse send(Api api) throws IOException {
            return body instanceof byte[] bytes
                    ? api.postBinary(path, bytes)
                    : api.postJson(path, (String) body);
        }
    }

    static final List<Case> CASES =
            List.of(
                    json(
                            "a vector of another dimension",
                            "/add",
                            rows("\"ids\":[7],\"vectors\":[[1,2,3]]"),
                            400,
                            "Dimension mismatch: expected 4, got 3"),
                    json(
                            "an upsert of another dimension",
                            "/upsert",
                            rows("\"ids\":[1],\"vectors\":[[1,2,3,4,5]]"),
                            400,
                            "Dimension mismatch: expected 4, got 5"),
                    json(
                            "a query of another dimension",
                            "/search",
                            rows("\"vector\":[1,2,3],\"k\":1"),
                            400,
                            "Dimension mismatch: expected 4, got 3"),
                    json(
                            "vectors of different lengths",
                            "/add",
                            rows("\"ids\":[7,8],\"vectors\":[[1,2,3,4],[1,2,3]]"),
                            400,
                            "same dimension"),
                    json(
                            "a component beyond float32",
                            "/add",
                            rows("\"ids\":[7],\"vectors\":[[1,2,3,1e39]]"),
                            400,
                            "out of range of float32"),
                    json(
                            "NaN as a JSON word",
                            "/add",
                            rows("\"ids\":[7],\"vectors\":[[1,2,3,NaN]]"),
                            400,
                            "Json deserialize error"),
                    json(
                            "a component that is null",
                            "/add",
                            rows("\"ids\":[7],\"vectors\":[[1,2,3,null]]"),
                            400,
                            "Json deserialize error"),
                    json(
                            "a query with an infinite component",
                            "/search",
                            rows("\"vector\":[1,2,3,1e39],\"k\":1"),
                            400,
                            "out of range of float32"),
                    json(
                            "a collection that does not exist",
                            "/add",
                            "{\"database_name\":\"bad\",\"collection_name\":\"nope\","
                                    + GOOD_ROW
                                    + "}",
                            404,
                            "Collection not found: nope"),
                    json(
                            "a search in a collection that does not exist",
                            "/search",
                            "{\"database_name\":\"bad\",\"collection_name\":\"nope\",\"vector\":[1,2,3,4]}",
                            404,
                            "Collection not found: nope"),
                    json(
                            "a database that does not exist",
                            "/add",
                            "{\"database_name\":\"nope\",\"collection_name\":\"rows\","
                                    + GOOD_ROW
                                    + "}",
                            404,
                            "Database not found: nope"),
                    json(
                            "JSON that ends too early",
                            "/add",
                            "{\"database_name\":\"bad\",\"collection_name\":\"rows\",\"ids\":[7",
                            400,
                            "Json deserialize error"),
                    json("no JSON at all", "/add", "ids=7", 400, "Json deserialize error"),
                    json(
                            "a missing field",
                            "/add",
                            rows("\"vectors\":[[1,2,3,4]]"),
                            400,
                            "missing field `ids`"),
                    json(
                            "an id below zero",
                            "/add",
                            rows("\"ids\":[-1],\"vectors\":[[1,2,3,4]]"),
                            400,
                            "Json deserialize error"),
                    json(
                            "an empty text id",
                            "/add",
                            rows("\"ids\":[\"\"],\"vectors\":[[1,2,3,4]]"),
                            400,
                            "empty"),
                    json(
                            "an id that exists",
                            "/add",
                            rows("\"ids\":[1],\"vectors\":[[1,2,3,4]]"),
                            400,
                            "external id 1 already exists"),
                    json(
                            "one id twice",
                            "/add",
                            rows("\"ids\":[7,7],\"vectors\":[[1,2,3,4],[1,2,3,4]]"),
                            400,
                            "duplicate external id 7 within the same insert batch"),
                    json(
                            "fewer ids than vectors",
                            "/add",
                            rows("\"ids\":[7],\"vectors\":[[1,2,3,4],[1,2,3,4]]"),
                            400,
                            "ids length must match vectors length"),
                    json(
                            "more hits than the limit",
                            "/search",
                            rows("\"vector\":[1,2,3,4],\"k\":10001"),
                            400,
                            "k 10001 exceeds server max_top_k 10000"),
                    json(
                            "an unknown index",
                            "/build_index",
                            rows("\"index_mode\":\"TREE-IP\""),
                            400,
                            "TREE-IP"),
                    json(
                            "a read of a row that does not exist",
                            "/read_by_only_id",
                            rows("\"id\":7"),
                            400,
                            "external id 7 does not exist"),
                    binary(
                            "NaN in a binary body",
                            1,
                            new BinaryBodyBuilder().vector(1, 2, 3, Float.NaN),
                            400,
                            "finite"),
                    binary(
                            "infinity in a binary body",
                            1,
                            new BinaryBodyBuilder().vector(1, 2, Float.NEGATIVE_INFINITY, 4),
                            400,
                            "finite"),
                    binary(
                            "a binary body that ends too early",
                            2,
                            new BinaryBodyBuilder().vector(1, 2, 3, 4).vector(1, 2, 3),
                            400,
                            ""),
                    binary(
                            "a binary body with trailing bytes",
                            1,
                            new BinaryBodyBuilder().vector(1, 2, 3, 4).vector(9),
                            400,
                            ""),
                    new Case(
                            "a binary body of another dimension",
                            bulk("bulk_add_binary", 3, 1),
                            new BinaryBodyBuilder().vector(1, 2, 3).bytes(),
                            400,
                            "Dimension mismatch: expected 4, got 3"),
                    new Case(
                            "a binary query that ends too early",
                            search(4),
                            new BinaryBodyBuilder().vector(1, 2, 3).bytes(),
                            400,
                            "Expected 16 bytes, got 12"),
                    new Case(
                            "a binary query with trailing bytes",
                            search(4),
                            new BinaryBodyBuilder().vector(1, 2, 3, 4, 5).bytes(),
                            400,
                            "Expected 16 bytes, got 20"),
                    new Case(
                            "a binary query of another dimension",
                            search(3),
                            new BinaryBodyBuilder().vector(1, 2, 3).bytes(),
                            400,
                            "Dimension mismatch"),
                    new Case(
                            "NaN in a binary query",
                            search(4),
                            new BinaryBodyBuilder().vector(1, 2, 3, Float.NaN).bytes(),
                            400,
                            "finite"));

    static final List<Case> RECORD_CASES =
            Stream.of("add", "upsert")
                    .flatMap(verb ->
                            Stream.of(
                                    new Case(
                                            verb + ": fields that end too early",
                                            verb,
                                            recordBody(0, 1),
                                            400,
                                            "Serialization error"),
                                    new Case(
                                            verb + ": fields with trailing bytes",
                                            verb,
                                            recordBody(1, 0),
                                            400,
                                            "Serialization error"),
                                    new Case(
                                            verb + ": no ids",
                                            verb,
                                            new BinaryBodyBuilder().vector(1, 2, 3, 4).bytes(),
                                            400,
                                            "")))
                    .toList();

    @ParameterizedTest(name = "{0}")
    @FieldSource("CASES")
    void isRejectedAndChangesNothing(Case bad) throws IOException {
        for (Server server : Server.values()) assertRejected(server, bad);
    }

    /** As in LynseDB, the record writes have different routes on a node and on a coordinator. */
    @ParameterizedTest(name = "{0}")
    @FieldSource("RECORD_CASES")
    void invalidRecordBodyIsRejectedAndChangesNothing(Case bad) throws IOException {
        assertRejected(
                Server.NODE,
                new Case(
                        bad.name(),
                        bulk(bad.path() + "_records_binary", 4, 1),
                        bad.body(),
                        bad.status(),
                        bad.expectedMessage()));
        String name = bad.path().equals("add") ? "add_binary_ids" : "upsert_binary";
        assertRejected(
                Server.COORDINATOR,
                new Case(
                        bad.name(),
                        bulk(name, 4, 1),
                        bad.body(),
                        bad.status(),
                        bad.expectedMessage()));
    }

    /** The connection breaks in the middle of an otherwise valid body. */
    @ParameterizedTest
    @EnumSource
    void incompleteBodyChangesNothing(Server server) throws IOException {
        Api api = api(server);
        List<JsonNode> before = state(api);
        byte[] body = new BinaryBodyBuilder().vector(1, 2, 3, 4).vector(5, 6, 7, 8).bytes();
        URI uri = URI.create(api.base());

        try (var socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.getOutputStream()
                    .write(
                            ("POST "
                                            + bulk("bulk_add_binary", 4, 2)
                                            + " HTTP/1.1\r\n"
                                            + "Host: x\r\n"
                                            + "Content-Type: application/octet-stream\r\n"
                                            + "Content-Length: "
                                            + body.length
                                            + "\r\n\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(body, 0, body.length - 4);
            socket.shutdownOutput();
            // After a response or the end of the stream, the server has finished with this request.
            assertThat(
                            new String(
                                    socket.getInputStream().readAllBytes(),
                                    StandardCharsets.US_ASCII))
                    .doesNotStartWith("HTTP/1.1 200");
        }

        assertThat(state(api)).isEqualTo(before);
    }

    private void assertRejected(Server server, Case bad) throws IOException {
        Api api = api(server);
        List<JsonNode> before = state(api);

        ApiResponse response = bad.send(api);
        // Only the metadata can confirm that a name does not exist, so retry while it is
        // unavailable.
        for (int retries = 0; response.isMetadataUnavailable() && retries < 20; retries++) {
            response = bad.send(api);
        }

        assertThat(response.status()).as("%s: %s", server, response).isEqualTo(bad.status());
        assertThat(response.error()).as("%s", server).isNotBlank().contains(bad.expectedMessage());
        assertThat(state(api)).as("%s: stored data", server).isEqualTo(before);
    }

    private Api api(Server server) {
        return switch (server) {
            case NODE -> node;
            case COORDINATOR -> coordinator;
        };
    }

    /** Returns everything that a bad write could have changed. */
    private static List<JsonNode> state(Api api) throws IOException {
        var state = new ArrayList<JsonNode>();
        state.add(api.get("/list_databases").orFail("list").params());
        state.add(api.call("/show_collections", Map.of("database_name", "bad")));
        state.add(api.call("/stats", ROWS));
        state.add(api.call("/index_mode", ROWS));
        state.add(api.call("/head", RequestBodies.merge(ROWS, Map.of("n", 100))));
        return state;
    }

    private static Case json(
            String name, String path, String body, int status, String expectedMessage) {
        return new Case(name, path, body, status, expectedMessage);
    }

    private static Case binary(
            String name, int rows, BinaryBodyBuilder body, int status, String expectedMessage) {
        return new Case(
                name, bulk("bulk_add_binary", 4, rows), body.bytes(), status, expectedMessage);
    }

    private static String rows(String more) {
        return "{\"database_name\":\"bad\",\"collection_name\":\"rows\"," + more + "}";
    }

    private static String bulk(String path, int dimension, int rows) {
        return "/"
                + path
                + "?database_name=bad&collection_name=rows&dim="
                + dimension
                + "&n_vectors="
                + rows;
    }

    private static String search(int dimension) {
        return "/search_binary?database_name=bad&collection_name=rows&k=1&dim=" + dimension;
    }

    /** Encodes one row with id 7 and fields, with bytes appended or removed at the end. */
    private static byte[] recordBody(int extraBytes, int missingBytes) {
        byte[] body =
                new BinaryBodyBuilder()
                        .vector(1, 2, 3, 4)
                        .id(7)
                        .fields(List.of(Map.of("a", 1)))
                        .bytes();
        return Arrays.copyOf(body, body.length + extraBytes - missingBytes);
    }
}
