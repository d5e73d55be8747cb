package io.lynse.tests.routes;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Saved queries and lookup tables over HTTP. */
class SavedObjectRoutesIT {

    private static final String QUERIES = "/api/v1/queries";
    private static final String HOSTS = "/api/v1/lookups/hosts";
    private static final String QUERY = "/api/v1/query";
    private static final String READ = "read-key-0123456789";
    private static final String READ_WRITE = "write-key-0123456789";
    private static final String ADMIN = "admin-key-0123456789";
    private static final String CSV = "host,team\nweb-01,shop\n";

    @TempDir Path directory;

    @Test
    void aStandaloneNode() throws IOException {
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "app read %s\njob read,write %s\noperator admin %s\n"
                                .formatted(READ, READ_WRITE, ADMIN));
        try (Server node =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.http.api-keys-file", keys.toString()))) {
            Api reader = node.api().withKey(READ);
            checkSavedQueries(node.api().withKey(ADMIN), reader);
            checkLookupTables(node.api().withKey(READ_WRITE), reader);
            checkWhoMayWrite(node.api().withKey(READ_WRITE), reader);
        }
    }

    @Test
    void twoCoordinatorsOfOneCluster() throws Exception {
        try (Server node = Server.node(directory.resolve("node"))) {
            Path config = ClusterJson.write(directory, List.of(node.api().base()));
            try (Server first =
                            serving(Server.coordinator(config, directory.resolve("first.json")));
                    Server second =
                            serving(Server.coordinator(config, directory.resolve("second.json")))) {
                checkSavedQueries(first.api(), second.api());
                checkLookupTables(second.api(), first.api());
                checkConcurrentChanges(first.api(), second.api());
                assertThat(node.api().get(QUERIES).status()).as("a member").isEqualTo(409);
            }
        }
    }

    private static Server serving(Server server) {
        server.api().callWithRetry("/create_database", Map.of("database_name", "ready"));
        return server;
    }

    private static void checkSavedQueries(Api writer, Api reader) throws IOException {
        byte[] fromPage = "{\"name\": \"a\", \"q\": \"b | delete\"}".getBytes(UTF_8);
        assertError(
                writer.withKey("")
                        .send("POST", QUERIES, Map.of("Origin", "http://page.example"), fromPage),
                403,
                "FORBIDDEN");
        assertThat(reader.get(QUERIES).text()).isEqualTo("{\"data\":[]}");
        ApiResponse created =
                send(
                        writer,
                        "POST",
                        QUERIES,
                        "{\"name\": \"Errors\", \"query\": \"level=error\", \"from\": \"-1h\","
                                + " \"metadata\": {\"tags\": [1, 0.1, null, \"a\"]}}");
        assertThat(created.status()).as("%s", created).isEqualTo(201);
        JsonNode query = created.json().path("data");
        assertThat(query.path("q").asString()).isEqualTo("level=error");
        assertThat(query.at("/metadata/tags").toString()).isEqualTo("[1,0.1,null,\"a\"]");
        String path = QUERIES + "/" + query.path("id").asString();
        assertThat(reader.get(path).json().path("data")).isEqualTo(query);

        assertError(
                send(writer, "POST", QUERIES, "{\"name\": \"errors\", \"q\": \"x\"}"),
                409,
                "ALREADY_EXISTS");
        assertError(send(writer, "POST", QUERIES, "{\"name\": \"a\"}"), 422, "VALIDATION_ERROR");
        assertError(send(writer, "POST", QUERIES, "{\"name\""), 400, "INVALID_JSON");
        assertThat(send(writer, "POST", QUERIES, "{\"name\": \"All\", \"q\": \"*\"}").status())
                .isEqualTo(201);
        assertError(
                send(writer, "PUT", path, "{\"name\": \"all\", \"q\": \"x\"}"),
                409,
                "ALREADY_EXISTS");

        JsonNode renamed =
                send(writer, "PUT", path, "{\"name\": \"Warnings\", \"q\": \"warn\"}")
                        .json()
                        .path("data");
        assertThat(renamed.path("created_at")).isEqualTo(query.path("created_at"));
        assertThat(renamed.has("from")).isFalse();
        assertThat(reader.get(QUERIES).json().findValuesAsString("name"))
                .containsExactly("All", "Warnings");

        assertThat(send(writer, "DELETE", path, "").status()).isEqualTo(204);
        assertError(reader.get(path), 404, "NOT_FOUND");
        assertError(send(writer, "DELETE", path, ""), 404, "NOT_FOUND");
    }

    private static void checkLookupTables(Api writer, Api reader) throws IOException {
        assertError(reader.get(HOSTS), 404, "NOT_FOUND");
        String large = "host,team\n" + "web-01,shop\n".repeat(20_000);
        send(writer, "PUT", HOSTS, large).orFail(HOSTS);
        assertThat(reader.get(HOSTS).text()).isEqualTo(large);
        send(writer, "PUT", HOSTS + ".csv", CSV).orFail(HOSTS);
        assertError(send(writer, "PUT", HOSTS, "a,b\n1,2,3"), 400, "VALIDATION_ERROR");
        assertError(send(writer, "PUT", HOSTS + "%20", CSV), 400, "VALIDATION_ERROR");
        assertThat(reader.get(HOSTS).text()).isEqualTo(CSV);
        JsonNode listed = reader.get("/api/v1/lookups").json().at("/data/lookups");
        assertThat(listed.findValuesAsString("name")).containsExactly("hosts");
        assertThat(listed.at("/0/rows").asInt()).isEqualTo(1);
        assertThat(reader.get("/api/v1/collections").json().at("/data/collections")).isEmpty();
        assertThat(send(writer, "DELETE", HOSTS, "").status()).isEqualTo(204);
        assertError(send(writer, "DELETE", HOSTS, ""), 404, "NOT_FOUND");
    }

    private static void checkWhoMayWrite(Api writer, Api reader) throws IOException {
        String text = "| stats count | outputlookup hosts append=true";
        Map<String, String> body = Map.of("q", text);
        String parameter = "?q=" + URLEncoder.encode(text, UTF_8);
        assertError(reader.post(QUERY, body), 403, "FORBIDDEN");
        assertError(
                writer.post(QUERY, Map.of("q", text, "dry_run", true)), 400, "VALIDATION_ERROR");
        assertError(reader.post(QUERY + "/stream", body), 403, "FORBIDDEN");
        assertError(writer.get(QUERY + parameter), 422, "UNSUPPORTED_COMMAND");
        assertError(writer.get("/api/v1/tail" + parameter), 422, "UNSUPPORTED_COMMAND");
        assertError(
                writer.send(
                        "POST",
                        QUERY,
                        Map.of("Origin", writer.base()),
                        Api.JSON.writeValueAsBytes(body)),
                403,
                "FORBIDDEN");
        assertThat(
                        writer.get(QUERY + "/explain" + parameter)
                                .json()
                                .at("/data/is_valid")
                                .asBoolean())
                .isTrue();
        assertError(reader.get(HOSTS), 404, "NOT_FOUND");

        writer.post(QUERY, body).orFail(QUERY);
        writer.post(QUERY + "/stream", body).orFail(QUERY);
        assertThat(reader.post(QUERY, Map.of("q", "| inputlookup hosts")).json().at("/data/rows"))
                .hasToString("[[0],[0]]");
    }

    /** Both coordinators save each name, and exactly one succeeds. No append is lost. */
    private static void checkConcurrentChanges(Api first, Api second) throws Exception {
        var calls = new ArrayList<Callable<Integer>>();
        for (int i = 0; i < 6; i++) {
            Map<String, String> body = Map.of("name", "q" + i, "q", "*");
            Map<String, String> append =
                    Map.of("q", "| stats count | outputlookup appended append=true");
            for (Api api : List.of(first, second))
                calls.add(() -> api.post(QUERY, append).status());
            for (Api api : List.of(first, second))
                calls.add(() -> api.post(QUERIES, body).status());
        }
        var statuses = new ArrayList<Integer>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> status : threads.invokeAll(calls)) statuses.add(status.get());
        }
        assertThat(statuses)
                .containsOnly(200, 201, 409)
                .filteredOn(status -> status == 201)
                .hasSize(6);
        assertThat(first.get(QUERIES).json().path("data")).hasSize(7);
        assertThat(first.get("/api/v1/lookups/appended").text())
                .isEqualTo("count\n" + "0\n".repeat(12));
    }

    private static ApiResponse send(Api api, String method, String path, String body)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("Content-Type", "application/x-www-form-urlencoded"),
                body.getBytes(UTF_8));
    }

    private static void assertError(ApiResponse response, int status, String code) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.json().at("/error/code").asString()).isEqualTo(code);
    }
}
