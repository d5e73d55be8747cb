package io.lynse.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.InMemoryDatabases;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Map;

/** Sends liveness and readiness probes to a server that requires an API key. */
class ProbesIT {

    private static final Map<String, String> BODIES =
            Map.of(
                    "/healthz",
                    "{\"status\":\"ok\"}",
                    "/readyz",
                    "{\"root_path\":\"/data\",\"status\":\"ready\"}");

    private static TestServer server;

    @BeforeAll
    static void start() {
        server =
                new TestServer(
                        new InMemoryDatabases(false), Map.of("lynse.http.api-key", "secret"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void actuatorServesOnlyTheProbesAndTheMetrics() {
        assertThat(server.bean(PathMappedEndpoints.class).getAllRootPaths())
                .containsExactlyInAnyOrder("healthz", "readyz", "metrics", "meters");
    }

    @ParameterizedTest
    @CsvSource({
        "GET,  Accept,       */*,              '',     ''",
        "GET,  Accept,       text/html,        '',     ''",
        "GET,  Accept,       invalid,          '',     ''",
        "GET,  Accept,       */*,              ?a=%ff, ''",
        "GET,  Content-Type, invalid,          '',     ''",
        "GET,  Content-Type, application/json, '',     ping",
        "HEAD, Accept,       text/plain,       '',     ''"
    })
    void everyProbeGetsTheSameResponse(
            String method, String header, String value, String query, String body) {
        for (var probe : BODIES.entrySet()) {
            var request =
                    HttpRequest.newBuilder(server.uri(probe.getKey() + query))
                            .header(header, value)
                            .method(method, BodyPublishers.ofString(body));
            var response = server.send(request.build());

            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type")).hasValue("application/json");
            assertThat(response.headers().firstValueAsLong("Content-Length"))
                    .hasValue(probe.getValue().length());
            assertThat(TestServer.text(response))
                    .isEqualTo(method.equals("HEAD") ? "" : probe.getValue());
        }
    }

    @Test
    void aPostIsNotFound() {
        for (String path : BODIES.keySet()) {
            assertThat(server.json(path, "{}").statusCode()).isEqualTo(404);
        }
    }
}
