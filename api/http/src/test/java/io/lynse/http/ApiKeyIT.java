package io.lynse.http;

import static io.lynse.http.TestServer.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.http.routetable.RouteRegistry;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Tests a server with an API key. Only the public paths are exempt. All other paths require the
 * key, even unknown ones.
 */
class ApiKeyIT {

    private static final String C = "{\"database_name\":\"d\",\"collection_name\":\"c\"}";

    private static TestServer server;

    /** Returns the POST routes of the vector API, whose paths have one segment. */
    static List<String> paths() {
        return server.bean(RouteRegistry.class).table().routes().stream()
                .filter(route -> route.methods().contains("POST"))
                .map(route -> route.path().text())
                .filter(path -> path.matches("/\\w+"))
                .sorted()
                .toList();
    }

    @BeforeAll
    static void start() {
        server =
                new TestServer(
                        new InMemoryDatabases(false),
                        Map.of(
                                "lynse.http.api-key",
                                "sesame:1",
                                "lynse.http.accepted-api-keys",
                                "next:2, ,third"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @MethodSource("paths")
    void everyRouteExistsAndRequiresKey(String path) {
        assertUnauthorized(server.json(path, C));
        HttpResponse<byte[]> response = post(path, "Bearer sesame:1");
        assertThat(response.statusCode()).isIn(200, 400, 404);
        assertThat(response.body()).as("an unknown route has an empty body").isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/list_databases",
                "/head_binary",
                "/tail_binary",
                "/read_blob",
                "/metrics",
                "/meters",
                "/nope",
                "/internal/grpc/lynse.v1.Shard/Search",
                "/openapi.json",
                "/healthz/x",
                "/healthz;a=b"
            })
    void getRoutesAndUnknownPathsRequireKey(String path) {
        assertUnauthorized(server.get(path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/healthz", "/health", "/readyz"})
    void publicPathsNeedNoKey(String path) {
        assertThat(server.get(path).statusCode()).isEqualTo(200);
        var wrong =
                HttpRequest.newBuilder(server.uri(path))
                        .header("authorization", "Bearer wrong")
                        .build();
        assertThat(server.send(wrong).statusCode()).isEqualTo(200);
    }

    @Test
    void theKeyIsABearerTokenOrAnyUsersPassword() {
        assertThat(post("/stats", basic("anyone:sesame:1")).statusCode()).isNotEqualTo(401);
        assertThat(post("/stats", basic(":sesame:1")).statusCode()).isNotEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(strings = {"next:2", "third"})
    void acceptsAdditionalKeys(String key) {
        for (String path : paths()) {
            assertThat(post(path, "Bearer " + key).statusCode()).as(path).isIn(200, 400, 404);
        }
        assertThat(post("/stats", basic("anyone:" + key)).statusCode()).isNotEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Bearer next",
                "Bearer next:2,third",
                "bearer sesame:1",
                "Bearer sesame:",
                "Bearer sesame:12",
                "Bearer",
                "Bearer ",
                "sesame:1",
                "Basic !!!",
                "Basic ",
                "Digest x"
            })
    void rejectsOtherAuthorizationHeaders(String authorization) {
        assertUnauthorized(post("/stats", authorization));
    }

    @Test
    void rejectsWrongPassword() {
        assertUnauthorized(post("/stats", basic("sesame:1:wrong")));
        assertUnauthorized(post("/stats", basic("sesame")));
        assertUnauthorized(post("/stats", basic("anyone:")));
    }

    private static void assertUnauthorized(HttpResponse<byte[]> response) {
        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.headers().firstValue("www-authenticate"))
                .hasValue("Basic realm=\"LynseDB\"");
        assertThat(response.headers().firstValue("x-request-id")).isPresent();
        String path = response.request().uri().getPath();
        if (path.contains("binary")
                        && !path.contains("records")
                        && !path.contains("bulk")
                        && !path.contains("ids")
                        && !path.contains("upsert")
                || path.equals("/read_blob")) {
            assertThat(text(response)).isEqualTo("Unauthorized");
        } else {
            assertThat(text(response))
                    .isEqualTo("{\"code\":\"unauthorized\",\"error\":\"Unauthorized\"}");
        }
    }

    private static String basic(String credentials) {
        return "Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    private static HttpResponse<byte[]> post(String path, String authorization) {
        return server.send(
                HttpRequest.newBuilder(server.uri(path))
                        .header("content-type", "application/json")
                        .header("authorization", authorization)
                        .POST(BodyPublishers.ofString(C))
                        .build());
    }
}
