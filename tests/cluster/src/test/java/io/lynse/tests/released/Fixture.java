package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.lynse.model.Checksums;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * An unpacked archive created by {@code make_fixtures.py}.
 *
 * @param root contains the data directories that the released build left when it was killed
 * @param expected the state of each node before the kill, and requests with the released build's
 *     responses
 */
record Fixture(Path root, JsonNode expected) {

    /** The format versions under {@code released/} that have a node and a cluster archive. */
    static final List<String> VERSIONS = List.of("v1");

    /** The format versions that have an archive of equal nodes. */
    static final List<String> EQUAL_NODE_VERSIONS = List.of("v2");

    /** The format versions that have an archive of a node with log streams. */
    static final List<String> STREAM_VERSIONS = List.of("v3");

    /** The format versions that have an archive of a node with an object store. */
    static final List<String> OBJECT_STORE_VERSIONS = List.of("v4", "v15", "v18", "v20", "v23");

    /** The format versions that have a node and a cluster with attached vectors and blobs. */
    static final List<String> ATTACHMENT_VERSIONS = List.of("v5");

    /** The format versions that have a node whose log events have ids. */
    static final List<String> EVENT_ID_VERSIONS = List.of("v6");

    /** The format versions that have a standalone node and a cluster with recorded log settings. */
    static final List<String> LOG_SETTINGS_VERSIONS = List.of("v7");

    /**
     * The format versions that have a node and a cluster with row changes, aliases and properties.
     */
    static final List<String> CHANGE_VERSIONS = List.of("v8");

    /** The format versions that have deleted events, retention rules and saved objects. */
    static final List<String> LOG_LIFECYCLE_VERSIONS = List.of("v9");

    /** The format versions that have a collection with several graphs, and word filters. */
    static final List<String> INDEX_VERSIONS = List.of("v10");

    /** The format versions that have collection options, Qdrant's settings and alert rules. */
    static final List<String> OPTION_VERSIONS = List.of("v10");

    /** The format versions that have a node and a cluster with multivectors. */
    static final List<String> MULTIVECTOR_VERSIONS = List.of("v11");

    /** The format versions that have a node with LogQL alert rules. */
    static final List<String> LOGQL_RULE_VERSIONS = List.of("v12");

    /** The format versions that have a node with the content ids of Loki pushes. */
    static final List<String> CONTENT_ID_VERSIONS = List.of("v12", "v18", "v24");

    /** The format versions that have a cluster with finished and unfinished reshardings. */
    static final List<String> RESHARDING_VERSIONS = List.of("v13");

    /** The format versions that have a node with snapshots loaded through hidden collections. */
    static final List<String> LOAD_VERSIONS = List.of("v14");

    /** The format versions that have a node with removed vectors and the parameter on_disk. */
    static final List<String> REMOVAL_VERSIONS = List.of("v16");

    /** The format versions that have a node with erasures of rows. */
    static final List<String> ERASURE_VERSIONS = List.of("v17");

    /** The format versions that have a cluster with drop records and routing by labels. */
    static final List<String> FINALIZED_CLUSTER_VERSIONS = List.of("v18");

    /** The format versions that have collection summaries, and compressed manifests and images. */
    static final List<String> MANY_COLLECTION_VERSIONS = List.of("v19");

    /** The format versions that have summaries of remote blocks. */
    static final List<String> BLOCK_SUMMARY_VERSIONS = List.of("v20");

    /** The format versions that have more than 1,000 streams, and an ingest rate. */
    static final List<String> MANY_STREAM_VERSIONS = List.of("v21");

    /** The format versions that have a cluster with the start of the long time slices. */
    static final List<String> LONG_SLICE_VERSIONS = List.of("v22");

    /** The format versions that have a cluster with added shard groups and larger id windows. */
    static final List<String> GROWING_GROUP_VERSIONS = List.of("v25");

    private static final String DATABASE = "released";
    private static final int DIMENSION = 8;
    private static final double SCORE_TOLERANCE = 1e-5;

    /**
     * The log of a fixture replaces four rows in each of two HNSW collections. These rows leave the
     * graphs at the first flush, which runs a few seconds after startup.
     */
    private static final int ROWS_REPLACED_IN_LOG = 8;

    static Fixture unpack(String version, String archive, Path root) throws IOException {
        try (var zip =
                        FileSystems.newFileSystem(
                                ReleasedNames.DIRECTORY.resolve(version).resolve(archive));
                var paths = Files.walk(zip.getPath("/"))) {
            for (Path path : paths.toList()) {
                Path target = root.resolve(path.toString().substring(1));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target);
                }
            }
        }
        return new Fixture(root, Api.JSON.readTree(root.resolve("expected.json")));
    }

    /** Returns the fixture with the responses of an earlier state, such as that of its backup. */
    Fixture at(String state) {
        return new Fixture(root, expected.required(state));
    }

    /**
     * Binds a port on the fixture's address, so that concurrent runs of a test take turns. The
     * operating system releases this lock if the JVM dies.
     */
    ServerSocket lock(int port) {
        String host = expected.required("host").asString();
        return await("another run of this test to release " + host + ":" + port)
                .atMost(Duration.ofMinutes(20))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreException(BindException.class)
                .until(
                        () -> new ServerSocket(port, 1, InetAddress.getByName(host)),
                        ServerSocket::isBound);
    }

    /**
     * Verifies that the node kept its whole log and loaded its HNSW graphs instead of rebuilding
     * them.
     */
    void assertRecovered(String name, Server node) throws IOException {
        JsonNode released = expected.required("nodes").required(name);
        assertThat(node.metric("lynse_quarantined")).as(name).isZero();
        assertThat(node.metric("lynse_unavailable_collections")).as(name).isZero();
        assertThat(node.metric("lynse_last_lsn"))
                .as(name)
                .isGreaterThanOrEqualTo(released.get("last_lsn").asLong());
        // A node without graphs does not export the index metrics.
        if (released.get("linked_rows").asLong() == 0) return;
        assertThat(node.metric("lynse_index_linked_rows"))
                .as(name)
                .isGreaterThanOrEqualTo(
                        released.get("linked_rows").asLong() - ROWS_REPLACED_IN_LOG);
        assertThat(node.metric("lynse_index_builds_total")).as(name).isZero();
    }

    /**
     * Repeats the recorded requests to the selected paths. They read every row, search, and retry
     * writes whose idempotency keys are stored. A response may have more keys than the recorded
     * one. An exchange without a request body is a GET.
     */
    void assertSameResponses(Api api, Predicate<String> paths) throws IOException {
        List<JsonNode> exchanges =
                expected.required("exchanges")
                        .valueStream()
                        .filter(exchange -> paths.test(exchange.get("path").asString()))
                        .toList();
        assertThat(exchanges).isNotEmpty();
        for (JsonNode exchange : exchanges) {
            String path = exchange.get("path").asString();
            if (path.equals("/read_blob")) {
                assertSameBlob(api, exchange);
                continue;
            }
            if (!exchange.has("request")) {
                JsonNode data = api.get(path).orFail(path).json().path("data");
                assertContains(data, exchange.get("response"), path, "");
                continue;
            }
            var headers = new HashMap<>(Map.of("Content-Type", "application/json"));
            if (exchange.has("key")) headers.put("Idempotency-Key", exchange.get("key").asString());
            String description = path + " " + exchange.get("request");
            exchange.path("headers")
                    .forEachEntry((name, value) -> headers.put(name, value.asString()));
            JsonNode body = exchange.get("request");
            byte[] request =
                    body.isString()
                            ? body.asString().getBytes(StandardCharsets.UTF_8)
                            : Api.JSON.writeValueAsBytes(body);
            JsonNode response =
                    api.send("POST", path, headers, request)
                            .orFail(description)
                            .json()
                            .path(path.startsWith("/api/v1/") ? "data" : "params");
            assertContains(response, exchange.get("response"), description, "");
        }
    }

    private static void assertSameBlob(Api api, JsonNode exchange) throws IOException {
        String target = "/read_blob?" + exchange.required("query").asString();
        ApiResponse response = api.get(target);
        assertThat(response.status()).as(target).isIn(200, 204);
        assertThat(HexFormat.of().formatHex(Checksums.sha256().digest(response.body())))
                .as("SHA-256 of %s", target)
                .isEqualTo(exchange.required("sha256").asString());
    }

    /** Verifies that a response contains the expected value. Objects may have additional keys. */
    static void assertContains(JsonNode actual, JsonNode expected, String request, String pointer) {
        if (actual.equals(expected)) return;
        String location = pointer + " in the response to " + request;
        if (expected.isObject() && !expected.isEmpty()) {
            for (String key : expected.propertyNames()) {
                assertContains(actual.path(key), expected.get(key), request, pointer + "/" + key);
            }
        } else if (expected.isArray() && actual.isArray()) {
            assertThat(actual.size()).as("length of %s", location).isEqualTo(expected.size());
            for (int i = 0; i < expected.size(); i++) {
                assertContains(actual.get(i), expected.get(i), request, pointer + "/" + i);
            }
        } else if (pointer.contains("/scores/")) {
            assertThat(actual.asDouble())
                    .as("%s", location)
                    .isCloseTo(expected.asDouble(), within(SCORE_TOLERANCE));
        } else {
            assertThat(actual.toString()).as("%s", location).isEqualTo(expected.toString());
        }
    }

    /** Adds rows to every collection, and flushes them into the segments that the release wrote. */
    void writeNewRows(Api api) throws IOException {
        for (String collection : collections()) {
            api.call(
                    "/add",
                    request(
                            collection,
                            Map.of(
                                    "ids",
                                    List.of("new"),
                                    "vectors",
                                    List.of(newVector()),
                                    "fields",
                                    List.of(Map.of("n", 123_456)))));
        }
        // A generated id must not collide with one that the release generated.
        int before = api.call("/query", request("generated", Map.of())).get("result").size();
        byte[] vector =
                ByteBuffer.allocate(DIMENSION * Float.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putFloat(1)
                        .array();
        String query =
                "?database_name="
                        + DATABASE
                        + "&collection_name=generated&n_vectors=1&dim="
                        + DIMENSION;
        api.postBinary("/bulk_add_binary" + query, vector).orFail("/bulk_add_binary");
        assertThat(api.call("/query", request("generated", Map.of())).get("result").size())
                .isEqualTo(before + 1);
        for (String collection : collections()) api.call("/flush", request(collection, Map.of()));
    }

    /** Verifies that each collection's new row is the nearest neighbour of its own vector. */
    void assertNewRows(Api api) throws IOException {
        for (String collection : collections()) {
            Map<String, ?> search = Map.of("vector", newVector(), "k", 1, "return_fields", true);
            JsonNode items = api.call("/search", request(collection, search)).get("items");
            assertThat(items.at("/ids/0").asString()).as(collection).isEqualTo("new");
            assertThat(items.at("/fields/0/n").asInt()).as(collection).isEqualTo(123_456);
        }
    }

    /** The components of all released rows are below 1. */
    private static List<Double> newVector() {
        return Collections.nCopies(DIMENSION, 2.0);
    }

    private List<String> collections() {
        return expected.requiredAt("/exchanges/0/response/collections")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static Map<String, Object> request(String collection, Map<String, ?> arguments) {
        var request = new HashMap<String, Object>(arguments);
        request.putAll(Map.of("database_name", DATABASE, "collection_name", collection));
        return request;
    }
}
