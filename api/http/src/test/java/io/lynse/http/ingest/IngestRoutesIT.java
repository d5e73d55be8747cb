package io.lynse.http.ingest;

import static io.lynse.http.TestServer.body;
import static io.lynse.http.TestServer.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.Rotation;
import io.lynse.ingest.IngestLimits;
import io.lynse.model.logs.GroupCounts;
import io.micrometer.core.instrument.MeterRegistry;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;

class IngestRoutesIT {
    private static final String RAW = "/api/v1/ingest/raw";
    private static final String ITEMS = "/api/v1/ingest";
    private static final String CONTEXT = LineEvents.CONTEXT_HEADER;

    @AutoClose
    private static final IngestFixture LOGS =
            new IngestFixture(
                    Map.of("lynse.http.request-heap", "24MB", "lynse.http.request-memory", "16MB"));

    @BeforeEach
    void reset() {
        LOGS.reset();
    }

    private static void assertRefused(HttpResponse<byte[]> response, int status, String code) {
        assertThat(response.statusCode()).as(text(response)).isEqualTo(status);
        assertThat(body(response).at("/error/code").asString()).isEqualTo(code);
        assertThat(LOGS.events).isEmpty();
    }

    private static HttpResponse<byte[]> postGzip(String text, int times) throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            for (int i = 0; i < times; i++) out.write(bytes);
        }
        return LOGS.send("POST", RAW, compressed.toByteArray(), "Content-Encoding", "gzip");
    }

    @Test
    void aRetryWithoutAKeyRotatesOnlyIfItsFirstAttemptDid() {
        for (boolean first : List.of(true, false)) {
            LOGS.reset();
            LOGS.maySpread = first;
            LOGS.outcomeUnknown = true;
            LOGS.post("/api/v1/ingest/raw", "retried");
            LOGS.maySpread = !first;
            LOGS.outcomeUnknown = false;
            LOGS.post("/api/v1/ingest/raw", "retried");
            LOGS.post("/api/v1/ingest/raw", "retried");

            assertThat(LOGS.rotatable).containsExactly(first, first, !first);
        }
    }

    @Test
    void aRetryWithoutAKeyReachesTheSameGroupsAfterTheClusterHasGrown() {
        for (int request = 0; request < 20; request++) {
            LOGS.reset();
            String body = ("host=web-" + request + "\n").repeat(Rotation.EVENTS_MIN);
            LOGS.groupCounts = GroupCounts.growingFrom(3);
            LOGS.outcomeUnknown = true;
            LOGS.post(RAW, body);
            LOGS.groupCounts = LOGS.groupCounts.grownTo(5, 0);
            LOGS.outcomeUnknown = false;
            LOGS.post(RAW, body);

            assertThat(LOGS.attempts).hasSize(2).containsOnly(LOGS.attempts.getFirst());
        }
    }

    @Test
    void aContinuedLogKeepsItsPartsAndUsesTheAddedGroups() {
        String body = "2026-01-02T03:04:05Z host=web-1\n".repeat(Rotation.EVENTS_MIN);
        GroupCounts three = GroupCounts.growingFrom(3);
        LOGS.groupCounts = three.grownTo(5, 0);
        String context = LOGS.post(RAW, body).headers().firstValue(CONTEXT).orElseThrow();
        var groups = new HashSet<String>();
        for (int request = 0; request < 5; request++) {
            String later = body.replace(":05Z", ":1" + request + "Z");
            LOGS.reset();
            LOGS.groupCounts = three;
            LOGS.post(RAW, later, CONTEXT, context);
            LOGS.groupCounts = three.grownTo(5, 0);
            context =
                    LOGS.post(RAW, later, CONTEXT, context)
                            .headers()
                            .firstValue(CONTEXT)
                            .orElseThrow();

            assertThat(LOGS.parts).hasSize(2).containsOnly(LOGS.parts.getFirst());
            groups.add(LOGS.attempts.getLast().replaceFirst(".*\\[", ""));
        }
        assertThat(groups).hasSize(5);
    }

    @Test
    void verbatimEventsKeepTheirFieldsWhateverTheLineContains() {
        var response =
                LOGS.post(
                        ITEMS + "?verbatim=true",
                        """
                        [{"_time": "2020-01-02T03:04:05Z", "_raw": " a=1 b=2 c=3 d=4", "index": "app",
                          "a": 1, "b": "2", "c": 7},
                         {"_time": "2020-01-02T03:04:06Z", "_raw": ""},
                         {"_time": "2020-01-02T03:04:07Z"},
                         {"_time": "yesterday", "_raw": "x"},
                         {"_time": "2020-01-02T03:04:08Z", "_raw": "x", "list": [1]}]
                        """);

        assertThat(body(response).at("/data/failed").asInt()).isEqualTo(3);
        assertThat(stored("_raw")).containsExactly(" a=1 b=2 c=3 d=4", "");
        assertThat(LOGS.events.getFirst())
                .containsAllEntriesOf(Map.of("index", "app", "a", 1L, "b", "2", "c", 7L))
                .doesNotContainKey("d");
    }

    @Test
    void headersOverrideExtractedFields() {
        String line = "2020-01-02T03:04:05Z host=a source=b n=1";
        var response =
                LOGS.post(
                        RAW,
                        line + "\r\n\r\n",
                        "Content-Type",
                        "application/x-www-form-urlencoded",
                        "X-Index",
                        "app",
                        "X-Host",
                        "h");
        assertThat(text(response)).isEqualTo("{\"data\":{\"accepted\":1,\"failed\":0}}");
        assertThat(LOGS.events)
                .containsExactly(
                        Map.of(
                                "_time", "2020-01-02T03:04:05Z",
                                "_raw", line,
                                "index", "app",
                                "host", "h",
                                "_source", "b",
                                "_sourcetype", "raw",
                                "n", "1"));
    }

    @Test
    void countsEventsByOutcome() {
        MeterRegistry registry = LOGS.server.bean(MeterRegistry.class);
        Supplier<List<Double>> counts =
                () ->
                        List.of(
                                        "events",
                                        "failed.events",
                                        "bytes",
                                        "events.without.timestamp",
                                        "events.without.host")
                                .stream()
                                .map(name -> registry.get("lynse.logs.ingest." + name))
                                .map(search -> search.tag("protocol", "raw").counter().count())
                                .toList();
        List<Double> before = counts.get();
        var response = LOGS.post(RAW, "host=a\nb\n" + "x".repeat(IngestLimits.LINE_BYTES_MAX + 1));
        assertThat(body(response).at("/data/failed").asInt()).isEqualTo(1);
        List<Double> added = List.of(2.0, 1.0, 7.0, 2.0, 1.0);
        for (int i = 0; i < added.size(); i++)
            assertThat(counts.get().get(i) - before.get(i)).isEqualTo(added.get(i));
    }

    @Test
    void aRetryHasTheSamePartsAndDigest() {
        String lines = ("host=api-01 " + "x".repeat(1000) + "\n").repeat(2500) + "host=web-01";
        LOGS.post(RAW, lines, "Idempotency-Key", "k");
        List<String> parts = List.copyOf(LOGS.parts);
        assertThat(parts)
                .map(part -> part.split(":", -1)[0])
                .containsExactly("0/0", "1/0", "1/1", "1/2");
        LOGS.parts.clear();
        LOGS.post(RAW, lines, "Idempotency-Key", "k");
        assertThat(LOGS.parts).isEqualTo(parts);
        LOGS.post(RAW, lines + "2", "Idempotency-Key", "k");
        LOGS.post(RAW, lines, "Idempotency-Key", "k", "X-Index", "other");
        assertThat(LOGS.digests.get(1)).isEqualTo(LOGS.digests.get(0));
        assertThat(LOGS.digests.subList(1, 4)).doesNotHaveDuplicates();
    }

    private static List<Object> stored(String field) {
        return LOGS.events.stream().map(event -> event.getOrDefault(field, "")).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"+08:00", "%2B08:00", "UTC+8", "+8:00", "Asia/Shanghai", "asia/shanghai"})
    void theSendersZoneAppliesToTimesWithoutOne(String zone) {
        LOGS.post(RAW + "?timezone=" + zone, "2026-03-04 09:00:00 a\n2026-03-04T09:00:00Z b");
        assertThat(stored("_time")).containsExactly("2026-03-04T01:00:00Z", "2026-03-04T09:00:00Z");
    }

    @Test
    void theBodyCountsArrivalTimesButNotInheritedTimes() {
        var response = LOGS.post(RAW, "banner\n2026-03-04 09:00:00 a\n\tat b\n{\"c\":1}");
        assertThat(body(response).at("/meta/without_timestamp").asInt()).isEqualTo(2);
    }

    @Test
    void onlyOptionsThatArePresentChangeTheDigest() throws NoSuchAlgorithmException {
        LOGS.post(RAW, "a", "Idempotency-Key", "k");
        LOGS.post(RAW, "a", "Idempotency-Key", "k", "X-Timezone", "+01:00");
        LOGS.post(RAW, "a", "Idempotency-Key", "k", "X-Multiline", "true");
        LOGS.post(RAW, "a", "Idempotency-Key", "k", CONTEXT, "1.0.1.0.0.");
        byte[] released =
                MessageDigest.getInstance("SHA-256")
                        .digest((RAW + "\n\n\n\n\n\na").getBytes(StandardCharsets.UTF_8));
        assertThat(LOGS.digests)
                .hasSize(4)
                .doesNotHaveDuplicates()
                .startsWith(ByteBuffer.wrap(released).getLong() | 1);
    }

    @Test
    void refusesInvalidLineOptions() {
        assertRefused(LOGS.post(RAW, "a", CONTEXT, "x"), 400, "VALIDATION_ERROR");
        assertRefused(LOGS.post(RAW + "?multiline=java", "a"), 400, "VALIDATION_ERROR");
    }

    @Test
    void joinsATraceWithItsLayoutAndTheFieldsOfItsFirstLine() {
        String trace =
                "2026-03-04 09:15:02 n=1\npanic: n=2\n\ngoroutine 1 [running]:\n\t main.go:3";
        String next = "2026-03-04 09:15:03 n=3";
        LOGS.post(RAW, (trace + "\n\n" + next).replace("\n", "\r\n"), "X-Multiline", "true");
        assertThat(stored("_raw")).containsExactly(trace, next);
        assertThat(stored("n")).containsExactly("1", "3");
    }

    @Test
    void splitsAJoinedEventAtTheLineLimit() {
        String trace = "2026-03-04 09:15:02 host=h" + ("\n" + "x".repeat(1000)).repeat(1500);
        LOGS.post(RAW + "?multiline", trace);
        assertThat(stored("_time")).containsExactly("2026-03-04T09:15:02Z", "2026-03-04T09:15:02Z");
        assertThat(stored("host")).containsOnly("h");
        assertThat(stored("_raw").getFirst() + "\n" + stored("_raw").getLast()).isEqualTo(trace);
    }

    @Test
    void joinsTheOutputOfContainersAndRestoresSplitLines() {
        String cri = "2026-03-04T09:15:02Z stderr ";
        String docker = "{\"log\":\"%s\",\"stream\":\"stdout\",\"time\":\"2026-03-04T09:15:03Z\"}";
        String piece = "x".repeat(16 << 10);
        LOGS.post(
                RAW + "?multiline=true",
                String.join(
                        "\n",
                        cri + "P could ",
                        cri + "F not save",
                        cri + "F \tat a.B",
                        docker.replace("%s", piece),
                        docker.replace("%s", "y\\n"),
                        docker.replace("%s", "next\\n")));
        assertThat(stored("_raw"))
                .containsExactly(
                        cri + "P could not save\n" + cri + "F \tat a.B",
                        docker.replace("%s", piece + "y\\n"),
                        docker.replace("%s", "next\\n"));
    }

    @Test
    void limitsTheDecompressedBody() throws IOException {
        String mebibyte = "a" + " ".repeat((1 << 20) - 2) + "\n";
        assertRefused(postGzip(mebibyte, 101), 413, "INVALID_REQUEST");
        assertThat(body(postGzip(mebibyte, 100)).at("/data/accepted").asInt()).isEqualTo(100);
    }

    @Test
    void refusesEventsThatExceedTheMemoryBudget() throws IOException {
        assertRefused(postGzip("a\n".repeat(1000), 1000), 413, "INVALID_REQUEST");
    }

    @Test
    void chargesTheUsedPartOfAZstdWindow() {
        String header = "28b52ffd0068";
        String lastBlock = "0b000061";
        byte[] small = HexFormat.of().parseHex(header + lastBlock);
        byte[] large = HexFormat.of().parseHex(header + "02001020".repeat(64) + lastBlock);
        try (var logs = new IngestFixture(Map.of("lynse.http.request-heap", "6MB"))) {
            assertThat(logs.send("POST", RAW, small, "Content-Encoding", "zstd").statusCode())
                    .isEqualTo(200);
            assertThat(logs.send("POST", RAW, large, "Content-Encoding", "zstd").statusCode())
                    .isEqualTo(413);
        }
    }

    @Test
    void refusesAnInvalidIndexName() {
        assertRefused(LOGS.post(RAW, "a", "X-Index", "../a"), 400, "VALIDATION_ERROR");
    }

    @Test
    void storesValidItemsAndCountsTheOthers() {
        var response =
                LOGS.post(
                        ITEMS,
                        """
                        [{"event":"n=1 m=\\"}\\"","time":1700000000.5,"host":"h","index":"i",
                          "sourcetype":"t","fields":{"n":3,"host":"x","_time":1}},
                         {"host":"h"}, {"event":" "}, {"event":"a","time":"soon"},
                         {"event":"a","index":"a b"}, {"event":"a","fields":[]}]
                        """);
        assertThat(body(response).get("data").toString())
                .isEqualTo("{\"accepted\":1,\"failed\":5}");
        assertThat(LOGS.events)
                .containsExactly(
                        Map.of(
                                "_time", "2023-11-14T22:13:20.500Z",
                                "_raw", "n=1 m=\"}\"",
                                "index", "i",
                                "host", "h",
                                "_source", "http",
                                "_sourcetype", "t",
                                "n", 3L,
                                "m", "}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"null", "-1.5", "\"] \\\" {\"", "[[\"]\"],{\"a\":[]}]", "{\"event\":a}"})
    void anElementThatIsNoItemFailsAlone(String element) {
        var response = LOGS.post(ITEMS, "[{\"event\":\"a\"}, " + element + " ,{\"event\":\"b\"}]");
        assertThat(body(response).at("/data/failed").asInt()).isEqualTo(1);
        assertThat(LOGS.events).map(event -> event.get("_raw")).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{\"event\":\"a\"} x",
                "{\"event\":\"a\"}{\"event\"",
                "[{\"event\":\"a\"},]",
                "[{\"event\":\"a\"}",
                "[{\"event\":\"a\"}] x",
                "[{\"event\":\"a\"},\"b]"
            })
    void refusesAnythingButOneCompleteArrayOrCompleteObjects(String json) {
        assertRefused(LOGS.post(ITEMS, json), 400, "INVALID_JSON");
    }
}
