package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Map;

@ExtendWith(SharedServers.class)
class IdLookupsIT {
    private static final String ID = "4bf92f3577b34da6a3ce929d0e0e4736";

    @ParameterizedTest
    @EnumSource(Layout.class)
    void aLookupFindsEverySpellingOfAnId(Layout layout, SharedLayouts layouts) throws IOException {
        Api api = layouts.server(layout).api();
        // Each stream is a chunk of its own, so no spelling keeps the chunk of another one.
        ingest(api, "plain", "{\"trace_id\":\"" + ID + "\"}");
        ingest(api, "upper", "trace_id=4BF92F3577B34DA6A3CE929D0E0E4736");
        ingest(api, "escaped", "{\"trace_id\":\"4bf92f3577b34da6\\u00613ce929d0e0e4736\"}");
        ingest(api, "coloured", "found 4bf92f3577b34da6\033[1ma3ce929d0e0e4736");
        ingest(api, "other", "{\"trace_id\":\"0af7651916cd43dd8448eb211c80319c\"}");

        JsonNode byField = query(api, "trace_id=" + ID);
        JsonNode asWord = query(api, ID);

        assertThat(byField.at("/data/events").findValuesAsString("index"))
                .containsExactlyInAnyOrder(
                        "id-lookups-plain", "id-lookups-upper", "id-lookups-escaped");
        assertThat(asWord.at("/data/total").asInt()).isEqualTo(4);
        assertThat(asWord.at("/meta/scanned").asInt()).isEqualTo(5);
    }

    private static void ingest(Api api, String name, String line) throws IOException {
        var headers = Map.of("X-Index", "id-lookups-" + name, "Content-Type", "text/plain");
        api.send("POST", "/api/v1/ingest/raw", headers, line.getBytes(UTF_8)).orFail(name);
    }

    private static JsonNode query(Api api, String search) throws IOException {
        String query = "from id-lookups-* | search " + search;
        return api.post("/api/v1/query", Map.of("q", query)).orFail(query).json();
    }
}
