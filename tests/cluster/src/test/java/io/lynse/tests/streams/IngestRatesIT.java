package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ingest rate of a stream, behind an agent that ships for several tenants. */
@ExtendWith(SharedServers.class)
class IngestRatesIT {
    private static final String ROUTE = "/cluster/set-retention";
    private static final String RATE = "ingest_bytes_per_second";
    private static final long SECONDS = Instant.now().getEpochSecond();

    /** A sender that repeats a whole request. Its item has a stream, a text and a time. */
    private enum Sender {
        NATIVE("/api/v1/ingest", "{'index':'STREAM','event':'TEXT','time':TIME}", Map.of()),
        WITHOUT_TIMES("/api/v1/ingest", "{'index':'STREAM','event':'TEXT'}", Map.of()),
        WITH_KEY("/api/v1/ingest", "{'index':'STREAM','event':'TEXT'}", Map.of()),
        HEC("/services/collector", "{'index':'STREAM','event':'TEXT','time':TIME}", Map.of()),
        LOKI(
                "/loki/api/v1/push",
                "{'stream':{'index':'STREAM'},'values':[['TIME000000000','TEXT']]}",
                Map.of()),
        FLUENT_BIT(
                "/_bulk",
                "{'create':{'_index':'STREAM'}}\n{'message':'TEXT','@timestamp':TIME000}\n",
                Map.of("User-Agent", "Fluent-Bit"));

        final String path;
        final String item;

        @SuppressWarnings("ImmutableEnumChecker") // the map is unmodifiable
        final Map<String, String> headers;

        Sender(String path, String item, Map<String, String> headers) {
            this.path = path;
            this.item = item;
            this.headers = headers;
        }

        ApiResponse send(Api api, String text, String... streams) throws IOException {
            var all = new HashMap<>(headers);
            if (this == WITH_KEY) all.put("Idempotency-Key", streams[0] + "-" + text);
            return post(api, path, all, body(text, streams));
        }

        String body(String text, String... streams) {
            String items =
                    Stream.of(streams)
                            .map(stream -> item.replace("STREAM", stream))
                            .collect(Collectors.joining(this == LOKI ? "," : ""))
                            .replace("TIME", Long.toString(SECONDS))
                            .replace("TEXT", text);
            return (this == LOKI ? "{'streams':[" + items + "]}" : items).replace('\'', '"');
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheNoisyStreamWaitsAndEachEventIsStoredOnce(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        for (Sender sender : Sender.values()) {
            String noisy = "rates-" + sender.name().toLowerCase(Locale.ROOT);
            String quiet = noisy + "-quiet";
            exhaust(api, noisy);

            ApiResponse alone = sender.send(api, "alone", noisy);
            assertThat(alone.status()).as("%s: %s", sender, alone).isEqualTo(429);
            assertThat(alone.headers().firstValue("Retry-After")).isPresent();
            assertThat(alone.text() + alone.headers().map()).contains(noisy, RATE);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(sender.send(api, "mixed", quiet, noisy).status()).isEqualTo(429);
                assertThat(streamsWith(api, noisy, "mixed")).as("%s", sender).isEmpty();
            }
            assertThat(sender.send(api, "own", quiet).status()).isBetween(200, 204);

            change(api, noisy, Map.of(RATE, "1gb"));
            assertThat(sender.send(api, "mixed", quiet, noisy).status()).isBetween(200, 204);
            assertThat(streamsWith(api, noisy, "mixed"))
                    .as("%s", sender)
                    .containsExactlyInAnyOrder(quiet, noisy);
            assertThat(streamsWith(api, noisy, "alone")).isEmpty();
            change(api, noisy, Map.of("remove_ingest_rate", true));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRetryAfterTheRateIsRemovedStoresEachEventOnce(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String noisy = "rates-removed";
        String quiet = noisy + "-quiet";
        List<Sender> senders = List.of(Sender.WITHOUT_TIMES, Sender.WITH_KEY);
        exhaust(api, noisy);
        for (Sender sender : senders)
            assertThat(sender.send(api, sender.name(), quiet, noisy).status()).isEqualTo(429);

        change(api, noisy, Map.of("remove_ingest_rate", true));

        for (Sender sender : senders) {
            assertThat(sender.send(api, sender.name(), quiet, noisy).status()).isEqualTo(200);
            assertThat(streamsWith(api, noisy, sender.name()))
                    .containsExactlyInAnyOrder(quiet, noisy);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRateDoesNotMakeAnEqualRequestARetry(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        change(api, "rates-equal*", Map.of(RATE, "1gb"));

        for (int i = 0; i < 2; i++)
            Sender.HEC.send(api, "tick", "rates-equal-a", "rates-equal-b").orFail("ingest");

        assertThat(streamsWith(api, "rates-equal", "tick")).hasSize(4);
        change(api, "rates-equal*", Map.of("remove_ingest_rate", true));
    }

    @ParameterizedTest
    @EnumSource
    void aBulkRequestGetsAStatusForEachItem(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String noisy = "rates-items";
        String quiet = noisy + "-quiet";
        exhaust(api, noisy);
        String metric = "lynse_logs_ingest_throttled_events_total{protocol=\"elasticsearch\"}";
        double before = api.metric(metric);

        ApiResponse mixed =
                post(api, "/_bulk", Map.of(), Sender.FLUENT_BIT.body("item", noisy, quiet));
        ApiResponse retry = post(api, "/_bulk", Map.of(), Sender.FLUENT_BIT.body("item", noisy));

        assertThat(mixed.status()).isEqualTo(200);
        assertThat(mixed.json().path("items").findValuesAsString("status"))
                .containsExactly("429", "201");
        assertThat(retry.status()).isEqualTo(429);
        assertThat(streamsWith(api, noisy, "item")).containsExactly(quiet);
        assertThat(api.metric(metric) - before).isEqualTo(2);
        change(api, noisy, Map.of("remove_ingest_rate", true));
    }

    @ParameterizedTest
    @EnumSource
    void ratesAndRetentionDoNotChangeEachOther(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String stream = "rates-kept";
        Sender.NATIVE.send(api, "line", stream);
        change(api, "rates-k*", Map.of("retention", "100d", RATE, "2kb"));
        change(api, stream, Map.of(RATE, "1kb"));
        assertThat(limitsOf(api, stream)).isEqualTo("2400h0m0s 1024");

        change(api, stream, Map.of("retention", "200d"));
        assertThat(limitsOf(api, stream)).isEqualTo("4800h0m0s 1024");
        change(api, stream, Map.of("remove_ingest_rate", true));
        assertThat(limitsOf(api, stream)).isEqualTo("4800h0m0s 2048");
        change(api, stream, Map.of("remove", true));
        change(api, "rates-k*", Map.of("remove", true));
        assertThat(
                        api.get("/api/v1/cluster/retention")
                                .json()
                                .at("/data/ingest_rates")
                                .findValuesAsString("stream"))
                .contains("rates-k*");

        for (Map<String, ?> invalid :
                List.<Map<String, ?>>of(
                        Map.of(RATE, "1kb"),
                        Map.of("stream", stream, RATE, "0"),
                        Map.of("stream", stream, RATE, "1kb", "remove", true),
                        Map.of("stream", stream, "remove_ingest_rate", true)))
            assertThat(api.post(ROUTE, invalid).status()).as("%s", invalid).isEqualTo(400);
        change(api, "rates-k*", Map.of("remove_ingest_rate", true));
    }

    private static String limitsOf(Api api, String stream) throws IOException {
        JsonNode index =
                api.get("/api/v1/indexes")
                        .json()
                        .at("/data/indexes")
                        .valueStream()
                        .filter(each -> each.path("name").asString().equals(stream))
                        .findFirst()
                        .orElseThrow();
        return index.path("retention_period").asString() + " " + index.path(RATE).asLong();
    }

    /** Leaves the stream with a debt of hours, so that no test depends on the clock. */
    private static void exhaust(Api api, String stream) throws IOException {
        change(api, stream, Map.of(RATE, "1b"));
        assertThat(Sender.NATIVE.send(api, "x".repeat(20_000), stream).status()).isEqualTo(200);
    }

    private static void change(Api api, String pattern, Map<String, ?> members) {
        var body = new HashMap<String, Object>(members);
        body.putAll(Map.of("stream", pattern, "confirm", true));
        api.callWithRetry(ROUTE, body);
    }

    private static List<String> streamsWith(Api api, String prefix, String text)
            throws IOException {
        ApiResponse response =
                api.post("/api/v1/query", Map.of("q", "from " + prefix + "* " + text));
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json().at("/data/events").findValuesAsString("index");
    }

    private static ApiResponse post(Api api, String path, Map<String, String> headers, String body)
            throws IOException {
        var all = new HashMap<>(headers);
        all.put("Content-Type", "application/json");
        return api.send("POST", path, all, body.getBytes(StandardCharsets.UTF_8));
    }
}
