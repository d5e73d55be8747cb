package io.lynse.http.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.http.TestServer;
import io.lynse.model.request.Deadline;
import io.micrometer.core.instrument.MeterRegistry;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/** The HTTP API over {@link InMemoryStreams}, with assertions for the envelope. */
public final class LogTestServer implements AutoCloseable {

    public final InMemoryStreams streams = new InMemoryStreams();
    public final TestServer http;

    public LogTestServer(Map<String, Object> settings, Class<?>... protocols) {
        http = new TestServer(new InMemoryDatabases(false), streams, settings, protocols);
    }

    void ingest(String items) {
        assertThat(data(http.json("/api/v1/ingest", items)).get("failed").asInt()).isZero();
    }

    JsonNode get(String route) {
        return data(http.get("/api/v1" + route));
    }

    public void awaitGauge(String name, int expected) throws InterruptedException {
        var deadline = Deadline.after(Duration.ofMinutes(1));
        while (http.bean(MeterRegistry.class).get(name).gauge().value() != expected) {
            assertThat(deadline.passed()).as("timeout of %s = %d", name, expected).isFalse();
            Thread.sleep(10);
        }
    }

    public static JsonNode data(HttpResponse<byte[]> response) {
        assertThat(response.statusCode()).as(TestServer.text(response)).isEqualTo(200);
        return TestServer.body(response).get("data");
    }

    public static void assertError(HttpResponse<byte[]> response, int status, String code) {
        assertThat(response.statusCode()).as(TestServer.text(response)).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type")).hasValue("application/json");
        assertThat(response.headers().firstValue("retry-after").isPresent())
                .isEqualTo(status == 429 || status == 503);
        JsonNode error = TestServer.body(response).get("error");
        assertThat(error.get("code").asString()).isEqualTo(code);
        assertThat(error.get("message").asString()).isNotBlank();
    }

    static void assertJson(JsonNode actual, String expected) {
        assertThat(actual).isEqualTo(JsonMapper.shared().readTree(expected));
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        http.close();
        streams.close();
    }
}
