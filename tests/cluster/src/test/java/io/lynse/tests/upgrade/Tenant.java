package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import java.io.IOException;
import java.util.Map;

/** A client with a limited key and quotas. It has a blob, a lookup table and a saved query. */
final class Tenant {
    private static final String KEY = "tenant-key-of-the-upgrade";

    /** Release 0.3.0 rejects this line of a keys file. */
    static final String KEYS_FILE_LINE =
            "tenant admin "
                    + KEY
                    + " databases=shop collections=flat lookups=owners queries=owners"
                    + " requests_per_second=1000 concurrent_queries=8\n";

    private static final String BLOB = "?database_name=shop&key=manual&collection_name=";
    private static final String BLOB_CONTENT = "Größe 八";
    private static final String QUERY = "| inputlookup owners";

    private final RoundRobin client;

    Tenant(RoundRobin client) {
        this.client = client;
    }

    void create() throws IOException {
        send("POST", "/write_blob" + BLOB + "flat", "application/octet-stream", BLOB_CONTENT, 200);
        send("PUT", "/api/v1/lookups/owners", "text/csv", "host,team\nweb,shop\ndb,storage\n", 200);
        post("/api/v1/queries", Map.of("name", "owners", "q", QUERY), 201);
    }

    /** Reads the tenant's data, and checks that the key opens no other collection. */
    void verify() throws IOException {
        assertThat(get("/read_blob" + BLOB + "flat", 200).text()).isEqualTo(BLOB_CONTENT);
        get("/read_blob" + BLOB + "graph", 403);
        assertThat(get("/api/v1/queries", 200).json().findValuesAsString("q"))
                .containsExactly(QUERY);
        assertThat(post("/api/v1/query", Map.of("q", QUERY), 200).json().path("data").toString())
                .containsSubsequence("web", "shop", "db", "storage");
    }

    private ApiResponse get(String path, int status) throws IOException {
        return send("GET", path, "application/json", "", status);
    }

    private ApiResponse post(String path, Map<String, ?> body, int status) throws IOException {
        return send("POST", path, "application/json", Api.JSON.writeValueAsString(body), status);
    }

    private ApiResponse send(String method, String path, String type, String body, int status)
            throws IOException {
        var headers = Map.of("Authorization", "Bearer " + KEY, "Content-Type", type);
        return client.send(method, path, headers, body.getBytes(UTF_8), status);
    }
}
