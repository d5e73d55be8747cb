package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Checks in every protocol which stream a tenant writes to, and that its rate applies. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantIngestIT {
    private static final String TENANT = "X-Scope-OrgID";
    private static final String OTLP =
            """
            {"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":"%s"}}]}]}]}\
            """;
    private static final String KEYS =
            """
            root admin,read,write root-key-0123456789
            one write one-key-0123456789 streams=acme,acme-*
            two write two-key-0123456789 streams=red,blue
            wide write wide-key-0123456789 streams=green,ma*,def*
            """;

    private final List<Integer> ports = FreePorts.find(3);
    private Server node;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Map<String, Object> properties =
                Map.of(
                        "lynse.http.api-keys-file",
                        Files.writeString(directory.resolve("keys"), KEYS).toString(),
                        "lynse.logs.otlp-grpc-listen",
                        "127.0.0.1:" + ports.get(1),
                        "lynse.syslog.tcp",
                        "127.0.0.1:" + ports.get(2),
                        "lynse.syslog.index",
                        "devices");
        node = Server.node(directory.resolve("node"), "127.0.0.1", ports.get(0), properties);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/api/v1/ingest/raw",
                "/api/v1/ingest",
                "/_bulk",
                "/services/collector",
                "/services/collector/raw",
                "/v1/logs",
                "/otlp/v1/logs",
                "/loki/api/v1/push"
            })
    void theDefaultStreamIsOneThatTheKeyCanWrite(String path) throws IOException {
        String usual = path.equals("/_bulk") ? "default" : "main";
        boolean isLoki = path.startsWith("/otlp") || path.startsWith("/loki");

        assertThat(streamsOfEvent(path, "one", Map.of())).containsExactly("acme");
        assertThat(streamsOfEvent(path, "one", Map.of("X-Index", "acme-b")))
                .containsExactly("acme-b");
        assertThat(streamsOfEvent(path, "one", Map.of(TENANT, "other"))).isEmpty();
        assertThat(streamsOfEvent(path, "one", Map.of(TENANT, "acme|other"))).isEmpty();
        assertThat(streamsOfEvent(path, "two", Map.of())).isEmpty();
        assertThat(streamsOfEvent(path, "two", Map.of(TENANT, "blue"))).containsExactly("blue");
        assertThat(streamsOfEvent(path, "wide", Map.of())).containsExactly(usual);
        assertThat(streamsOfEvent(path, "root", Map.of(TENANT, "blue")))
                .containsExactly(isLoki ? "blue" : usual);
        assertThat(streamsOfEvent(path, "one", Map.of(TENANT, "a*", "X-Index", "acme")))
                .isEqualTo(isLoki ? List.of() : List.of("acme"));
    }

    @Test
    void otlpOverGrpcHasTheSameDefault() throws IOException {
        exportOverGrpc(Map.of("authorization", "Bearer one-key-0123456789"));
        exportOverGrpc(Map.of("authorization", "Bearer two-key-0123456789", TENANT, "red"));

        assertThat(query("from * | where _raw=\"x\"").findValuesAsString("index"))
                .containsExactlyInAnyOrder("acme", "red");
    }

    @Test
    void otlpExportersAreToldToRetry() throws IOException {
        exhaust("acme-slow");

        ApiResponse own = post("one", "/v1/logs", Map.of("X-Index", "acme-slow"), OTLP);
        ApiResponse foreign = post("two", "/v1/logs", Map.of("X-Index", "acme-slow"), OTLP);

        assertThat(own.status()).isEqualTo(429);
        assertThat(foreign.status()).isEqualTo(400);
        assertThatThrownBy(() ->
                        exportOverGrpc(
                                Map.of(
                                        "authorization",
                                        "Bearer one-key-0123456789",
                                        "X-Index",
                                        "acme-slow")))
                .hasMessageContainingAll("UNAVAILABLE", "acme-slow");
    }

    @Test
    void syslogMessagesWaitForTheRate() throws IOException {
        exhaust("devices");
        Api root = node.api().withKey("root-key-0123456789");

        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(2))) {
            socket.getOutputStream().write("<13>delayed\n".getBytes(StandardCharsets.UTF_8));
        }

        await().until(() ->
                root.metric("lynse_logs_ingest_throttled_events_total{protocol=\"syslog\"}") == 1);
        assertThat(query("from devices delayed")).isEmpty();
        setRate("devices", "1mb");
        await().untilAsserted(() -> assertThat(query("from devices delayed")).hasSize(1));
    }

    /** Leaves the stream with a debt of hours. */
    private void exhaust(String stream) throws IOException {
        setRate(stream, "1b");
        post("root", "/api/v1/ingest/raw", Map.of("X-Index", stream), "y".repeat(20_000));
    }

    private void setRate(String stream, String rate) throws IOException {
        node.api()
                .withKey("root-key-0123456789")
                .call(
                        "/cluster/set-retention",
                        Map.of("stream", stream, "ingest_bytes_per_second", rate, "confirm", true));
    }

    /** Sends one event that names no stream, and returns the streams that have it. */
    private List<String> streamsOfEvent(String path, String key, Map<String, String> headers)
            throws IOException {
        String word = "w" + UUID.randomUUID().toString().replace("-", "");
        String body =
                switch (path) {
                    case "/_bulk" -> "{\"index\":{}}\n{\"message\":\"%s\"}\n";
                    case "/v1/logs", "/otlp/v1/logs" -> OTLP;
                    case "/loki/api/v1/push" ->
                            """
                            {"streams":[{"stream":{"job":"a"},"values":[["0","%s"]]}]}\
                            """;
                    default -> "{\"event\":\"%s\"}";
                };
        post(key, path, headers, body.replace("%s", word));
        return query("from * " + word).findValuesAsString("index");
    }

    private JsonNode query(String text) throws IOException {
        String body = Api.JSON.writeValueAsString(Map.of("q", text));
        ApiResponse response = post("root", "/api/v1/query", Map.of(), body);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json().path("data").path("events");
    }

    private ApiResponse post(String key, String path, Map<String, String> headers, String body)
            throws IOException {
        var all = new HashMap<>(headers);
        all.put("Content-Type", "application/json");
        return node.api()
                .withKey(key + "-key-0123456789")
                .send("POST", path, all, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends one OTLP log record, whose body is {@code x}. */
    private void exportOverGrpc(Map<String, String> headers) {
        var metadata = new Metadata();
        headers.forEach((name, value) ->
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        try (var channel =
                new QdrantChannel(
                        Grpc.newChannelBuilderForAddress(
                                        "127.0.0.1",
                                        ports.get(1),
                                        InsecureChannelCredentials.create())
                                .intercept(MetadataUtils.newAttachHeadersInterceptor(metadata))
                                .build())) {
            channel.call(
                    "opentelemetry.proto.collector.logs.v1.LogsService/Export",
                    "",
                    HexFormat.of().parseHex("0a09120712052a030a0178"),
                    CallOptions.DEFAULT);
        }
    }
}
