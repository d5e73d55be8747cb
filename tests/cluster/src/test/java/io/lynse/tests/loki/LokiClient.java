package io.lynse.tests.loki;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** A client of Loki's API. Parameters are given as alternating names and values. */
record LokiClient(Api api) {
    static final String PREFIX = "/loki/api/v1/";

    /**
     * Pushes the label {@code trace} as structured metadata, and leaves the detection of the level
     * and of the service to the server.
     */
    void push(List<Entry> entries) throws IOException {
        var streams = new ArrayList<Object>();
        for (Entry entry : entries) {
            Map<String, String> metadata =
                    entry.label("trace").isEmpty()
                            ? Map.of()
                            : Map.of("trace", entry.label("trace"));
            Entry sent = entry.withoutMetadata();
            if (sent.label("service_name").equals(sent.label("app")))
                sent = sent.with("service_name", "");
            streams.add(
                    Map.of(
                            "stream",
                            sent.labels(),
                            "values",
                            List.of(
                                    List.of(
                                            Long.toString(entry.timeNanos()),
                                            entry.line(),
                                            metadata))));
        }
        ApiResponse response = api.post(PREFIX + "push", Map.of("streams", streams));
        assertThat(response.status()).as("%s", response).isEqualTo(204);
    }

    /** Sends a GET with Grafana's header. */
    ApiResponse send(String route, Object... parameters) throws IOException {
        return api.send(
                "GET",
                PREFIX + route + "?" + encode(parameters),
                Map.of("X-Loki-Response-Encoding-Flags", "categorize-labels"),
                new byte[0]);
    }

    JsonNode get(String route, Object... parameters) throws IOException {
        return send(route, parameters).orFail(route + Arrays.toString(parameters)).json();
    }

    JsonNode post(String route, Object... parameters) throws IOException {
        return api.send(
                        "POST",
                        PREFIX + route,
                        Map.of("Content-Type", "application/x-www-form-urlencoded"),
                        encode(parameters).getBytes(UTF_8))
                .orFail(route + Arrays.toString(parameters))
                .json();
    }

    static String encode(Object... parameters) {
        var pairs = new StringJoiner("&");
        for (int i = 0; i < parameters.length; i += 2)
            pairs.add(
                    URLEncoder.encode(parameters[i].toString(), UTF_8)
                            + "="
                            + URLEncoder.encode(parameters[i + 1].toString(), UTF_8));
        return pairs.toString();
    }

    static Map<String, String> labels(JsonNode object) {
        var labels = new TreeMap<String, String>();
        object.forEachEntry((name, value) -> labels.put(name, value.stringValue()));
        return labels;
    }

    static List<Entry> entries(Iterable<JsonNode> streams) {
        var entries = new ArrayList<Entry>();
        for (JsonNode stream : streams) {
            for (JsonNode value : stream.required("values"))
                entries.add(
                        new Entry(
                                Long.parseLong(value.get(0).stringValue()),
                                value.get(1).stringValue(),
                                labels(stream.required("stream"))));
        }
        return entries;
    }
}
