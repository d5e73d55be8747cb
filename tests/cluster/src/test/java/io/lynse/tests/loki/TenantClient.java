package io.lynse.tests.loki;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A client of Loki's API that sends a tenant header. Its queries cover the last hour. */
record TenantClient(Api api, String tenant) {
    static final String HEADER = "X-Scope-OrgID";

    /** Returns a timestamp of the last minute. */
    static long recentNanos() {
        return (System.currentTimeMillis() - 60_000) * 1_000_000;
    }

    /** Pushes one stream. Apostrophes stand for quotes. */
    void push(String labels, String... entries) throws IOException {
        String body =
                "{'streams':[{'stream':{%s},'values':[%s]}]}"
                        .formatted(labels, String.join(",", entries));
        assertThat(post(LokiClient.PREFIX + "push", body).status()).isEqualTo(204);
    }

    ApiResponse post(String path, String json) throws IOException {
        return api.send(
                "POST",
                path,
                Map.of(HEADER, tenant, "Content-Type", "application/json"),
                json.replace('\'', '"').getBytes(UTF_8));
    }

    ApiResponse send(String route, Object... parameters) throws IOException {
        return api.send(
                "GET",
                LokiClient.PREFIX + route + "?" + LokiClient.encode(parameters),
                Map.of(HEADER, tenant),
                new byte[0]);
    }

    JsonNode get(String route, Object... parameters) throws IOException {
        return send(route, parameters).orFail(route).json();
    }

    List<Entry> entries(String query) throws IOException {
        return LokiClient.entries(get("query_range", "query", query).at("/data/result"));
    }

    List<String> lines(String query) throws IOException {
        return entries(query).stream().map(Entry::line).sorted().toList();
    }
}
