package io.lynse.shippers;

import static io.lynse.http.TestServer.body;
import static io.lynse.http.TestServer.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.v3.snappy.SnappyFramedOutputStream;
import io.airlift.compress.v3.snappy.SnappyJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import io.lynse.http.ingest.IngestFixture;
import io.lynse.ingest.IngestLimits;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/** Checks that a successful status means stored events, for each batch format and compression. */
class DeliveryRoutesIT {
    private static final String RAW = "/api/v1/ingest/raw";
    private static final String ITEMS = "/api/v1/ingest";
    private static final String PUSH = "/loki/api/v1/push";
    private static final String JSON = "application/json";
    private static final String TOO_LONG = "x".repeat(IngestLimits.LINE_BYTES_MAX + 1);

    /** For each route, a body with one event whose line replaces the placeholder. */
    private static final Map<String, String> BODIES =
            Map.of(
                    RAW,
                    "%s",
                    ITEMS,
                    "[{\"event\":\"%s\"}]",
                    "/_bulk",
                    "{\"index\":{}}\n{\"message\":\"%s\"}\n",
                    "/app/_doc",
                    "{\"message\":\"%s\"}",
                    "/services/collector",
                    "{\"event\":\"%s\"}",
                    "/services/collector/raw",
                    "%s",
                    "/v1/logs",
                    "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{\"body\":{\"stringValue\":\"%s\"}}]}]}]}",
                    PUSH,
                    "{\"streams\":[{\"stream\":{\"job\":\"a\"},\"values\":[[\"0\",\"%s\"]]}]}");

    @AutoClose
    private static final IngestFixture LOGS = new IngestFixture(Map.of(), ShipperRoutes.class);

    @BeforeEach
    void reset() {
        LOGS.reset();
    }

    private static HttpResponse<byte[]> post(String path, String body) {
        return LOGS.post(path, body, "Content-Type", JSON);
    }

    private static HttpResponse<byte[]> post(String path, String coding, byte[] body) {
        return LOGS.send("POST", path, body, "Content-Type", JSON, "Content-Encoding", coding);
    }

    private static byte[] zstd(String... frames) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (String frame : frames) {
            try (var out = new ZstdOutputStream(bytes)) {
                out.write(frame.getBytes(StandardCharsets.UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    private static List<Object> stored(String field) {
        return LOGS.events.stream().map(event -> event.getOrDefault(field, "")).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "json,application/json",
        "json_stream,application/json",
        "json_lines,application/x-ndjson"
    })
    void eachRecordOfFluentBitIsAnEventWithItsTime(String format, String type) {
        // Like a chunk of Fluent Bit, the batch is larger than the longest line.
        int count = 300;
        List<String> records =
                IntStream.range(0, count)
                        .mapToObj(n ->
                                "{\"date\":%d.000001,\"log\":\"n=%d }{ %s\"}"
                                        .formatted(1_700_000_000 + n, n, "x".repeat(8000)))
                        .toList();
        String batch =
                switch (format) {
                    case "json" -> "[" + String.join(",", records) + "]";
                    case "json_stream" -> String.join("", records);
                    default -> String.join("\n", records) + "\n";
                };
        for (String path : List.of(RAW, ITEMS)) {
            LOGS.reset();
            assertThat(text(LOGS.post(path, batch, "Content-Type", type)))
                    .isEqualTo("{\"data\":{\"accepted\":300,\"failed\":0}}");
            for (int n = 0; n < count; n++) {
                assertThat(LOGS.events.get(n))
                        .containsEntry("_raw", records.get(n))
                        .containsEntry("n", Integer.toString(n))
                        .containsEntry(
                                "_time", Instant.ofEpochSecond(1_700_000_000 + n, 1000).toString());
            }
        }
    }

    @Test
    void aRecordWithAnEventStaysAnItemAndKeepsItsOtherMembers() {
        post(
                ITEMS,
                """
                [{"date":1700000000.5,"event":"paid n=1","index":"app","n":2,"user":{"id":7}},
                 {"event":"paid","date":1700000000.5,"n":2}]
                """);
        assertThat(LOGS.events).hasSize(2);
        assertThat(LOGS.events)
                .filteredOn(event -> "app".equals(event.get("index")))
                .singleElement()
                .isEqualTo(
                        Map.of(
                                "_time", "2023-11-14T22:13:20.500Z",
                                "_raw", "paid n=1",
                                "index", "app",
                                "_source", "http",
                                "_sourcetype", "raw",
                                "n", "1",
                                "user.id", 7L));
        assertThat(stored("n")).containsExactlyInAnyOrder("1", "");
    }

    @Test
    void aRecordKeepsDottedMembersThatStartWithTheNameOfAnItemMember() {
        post(
                ITEMS,
                """
                {"date":1700000000.5,"event":"paid","event.kind":"a","source.ip":"::1","fields":{"n":3}}
                """);
        assertThat(LOGS.events.getFirst())
                .containsEntry("event.kind", "a")
                .containsEntry("source.ip", "::1")
                .containsEntry("n", 3L)
                .doesNotContainKeys("fields.n", "event", "date");
    }

    @Test
    void syslogNgGetsTheStatusAfterWhichItDropsARefusedBatch() {
        String agent = "syslog-ng 3.38.1/libcurl 7.88.1";
        assertThat(LOGS.post(ITEMS, "[{\"event\":\"\"}]", "User-Agent", agent).statusCode())
                .isEqualTo(422);
        assertThat(LOGS.post(RAW, TOO_LONG, "User-Agent", agent).statusCode()).isEqualTo(422);
    }

    @Test
    void onlyAJsonBodyOfTheNativeRouteHasSeveralRecordsInALine() {
        String line = "[{\"a\":1},{\"a\":2}]";
        LOGS.post(RAW, line, "Content-Type", "text/plain");
        post("/services/collector/raw", line);
        assertThat(stored("_raw")).containsExactly(line, line);
        assertThat(body(post("/services/collector", "{\"log\":\"a\"}")).get("code").asInt())
                .isEqualTo(12);
    }

    @Test
    void aGelfMessageHasItsHostAndTime() {
        String gelf =
                "{\"version\":\"1.1\", \"host\":\"h\", \"short_message\":\"a\","
                        + " \"timestamp\":1700000000.123}\n";
        post(RAW, gelf);
        post(ITEMS, gelf);
        assertThat(stored("host")).containsExactly("h", "h");
        assertThat(stored("_time")).containsOnly("2023-11-14T22:13:20.123Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {RAW, ITEMS})
    void binaryDataIsNotStoredAsText(String path) throws IOException {
        byte[] record = HexFormat.of().parseHex("920181a16101");
        var messagePack = LOGS.send("POST", path, record, "Content-Type", "application/msgpack");
        var undeclared = LOGS.send("POST", path, zstd("a"));
        assertThat(List.of(messagePack, undeclared))
                .map(HttpResponse::statusCode)
                .containsOnly(415);
        assertThat(text(messagePack)).contains("json_lines");
        assertThat(text(undeclared)).contains("zstd");
        assertThat(LOGS.events).isEmpty();
    }

    @Test
    void aRequestWhoseEventsAreAllRefusedFails() {
        BODIES.forEach((path, template) -> {
            var response = post(path, template.replace("%s", TOO_LONG));
            if (path.equals("/_bulk")) {
                assertThat(body(response).get("errors").asBoolean()).isTrue();
            } else {
                assertThat(response.statusCode()).as(path).isEqualTo(400);
            }
        });
        var response = post(ITEMS, "[{\"host\":\"h\"},{\"event\":\"\"}]");
        assertThat(response.headers().firstValue("X-Lynse-Refused")).hasValue("2");
        assertThat(body(response).at("/error/code").asString()).isEqualTo("VALIDATION_ERROR");
        assertThat(text(response)).contains("event 1: event is missing");
        assertThat(LOGS.events).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"text,422", "{},200"})
    void syslogNgGetsAnErrorStatusOnlyIfNoDocumentIsStored(String second, int status) {
        String bulk = "{\"index\":{}}\ntext\n{\"index\":{}}\n" + second + "\n";
        var response = LOGS.post("/_bulk", bulk, "User-Agent", "syslog-ng 3.38.1/libcurl 7.88.1");
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(body(response).at("/items/0/index/status").asInt()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"resourceSpans":[{}]}                                       | resourceSpans
                    {"date":1700000000,"log":"a"}                                | date
                    {"resourceLogs":[{"instrumentationLibraryLogs":[{}]}]}       | instrumentationLibraryLogs
                    {"resourceLogs":[{"scopeLogs":[{"logs":[{}]}]}]}             | logs
                    """)
    void anOtlpRequestWhoseDataIsInAnUnknownMemberFails(String json, String member) {
        var response = post("/v1/logs", json);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(body(response).get("message").asString()).endsWith(" " + member);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /api/v1/ingest/raw  | ''
                    /api/v1/ingest      | []
                    /_bulk              | ''
                    /services/collector | []
                    /loki/api/v1/push   | {"streams":[]}
                    /v1/logs            | {"resourceLogs":[{"schemaUrl":"u","scopeLogs":[{}]}]}
                    /v1/logs            | {"newer":1,"resourceLogs":[{"scopeLogs":[{"logRecords":[{}]}]}]}
                    """)
    void aRequestThatLosesNothingSucceeds(String path, String json) {
        assertThat(post(path, json).statusCode()).isIn(200, 204);
    }

    @Test
    void everyRouteAcceptsZstdFramesAndStoresNothingOfATruncatedBody() throws IOException {
        for (var route : BODIES.entrySet()) {
            LOGS.reset();
            byte[] frames = zstd(route.getValue().replace("%s", "first\0second").split("\0", -1));
            var truncated = post(route.getKey(), "zstd", Arrays.copyOf(frames, frames.length - 1));
            assertThat(truncated.statusCode()).as(route.getKey()).isEqualTo(400);
            assertThat(text(truncated) + truncated.headers())
                    .contains("zstd: the data is truncated");
            assertThat(LOGS.events).isEmpty();

            post(route.getKey(), "zstd", frames);
            assertThat(stored("_raw"))
                    .as(route.getKey())
                    .singleElement()
                    .asString()
                    .contains("firstsecond");
        }
    }

    @Test
    void theBodyLimitAppliesToDecompressedZstd() {
        // Each block of four bytes stands for 128 KiB of spaces.
        String frame = "28b52ffd0050" + "02001020".repeat(801) + "0b000061";
        assertThat(post(RAW, "zstd", HexFormat.of().parseHex(frame)).statusCode()).isEqualTo(413);
        assertThat(LOGS.events).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "deflate,zlib",
        "zlib,zlib",
        "snappy,block",
        "snappy,framed",
        "x-snappy-framed,framed"
    })
    void otlpAcceptsTheEncodingsOfTheCollector(String coding, String format) throws IOException {
        String line = "order paid".repeat(20_000);
        String json = BODIES.getOrDefault("/v1/logs", "").replace("%s", line);
        byte[] body = compress(format, json.getBytes(StandardCharsets.UTF_8));
        for (String path : List.of("/v1/logs", "/otlp/v1/logs")) {
            LOGS.reset();
            assertThat(post(path, coding, Arrays.copyOf(body, body.length - 1)).statusCode())
                    .isEqualTo(400);
            assertThat(LOGS.events).isEmpty();

            assertThat(post(path, coding, body).statusCode()).isIn(200, 204);
            assertThat(stored("_raw")).containsExactly(line);
        }
    }

    private static byte[] compress(String format, byte[] plain) throws IOException {
        var snappy = new SnappyJavaCompressor();
        if (format.equals("block")) {
            byte[] block = new byte[snappy.maxCompressedLength(plain.length)];
            return Arrays.copyOf(
                    block, snappy.compress(plain, 0, plain.length, block, 0, block.length));
        }
        var bytes = new ByteArrayOutputStream();
        try (var out =
                format.equals("zlib")
                        ? new DeflaterOutputStream(bytes)
                        : new SnappyFramedOutputStream(snappy, bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    @Test
    void theBodyLimitAppliesToDecompressedLz4() {
        // Each block is a space, a match and five spaces, and stands for almost 64 KiB.
        String block = "0b010000" + "1f200100" + "ff".repeat(256) + "00" + "502020202020";
        String frame = "04224d18604082" + block.repeat(1700) + "00000000";
        assertThat(post(RAW, "lz4", HexFormat.of().parseHex(frame)).statusCode()).isEqualTo(413);
        assertThat(LOGS.events).isEmpty();
    }

    @Test
    void aLokiPushAcceptsRawDeflate() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var deflater = new Deflater(Deflater.BEST_SPEED, true);
                var out = new DeflaterOutputStream(bytes, deflater)) {
            out.write(
                    BODIES.getOrDefault(PUSH, "")
                            .replace("%s", "a")
                            .getBytes(StandardCharsets.UTF_8));
        }
        byte[] push = bytes.toByteArray();
        assertThat(post(PUSH, "deflate", Arrays.copyOf(push, push.length - 2)).statusCode())
                .isEqualTo(400);
        assertThat(post(PUSH, "deflate", push).statusCode()).isEqualTo(204);
        assertThat(stored("_raw")).containsExactly("a");
    }
}
