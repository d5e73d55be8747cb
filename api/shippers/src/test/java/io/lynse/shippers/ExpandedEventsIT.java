package io.lynse.shippers;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.airlift.compress.v3.snappy.SnappyJavaCompressor;
import io.lynse.http.ingest.IngestFixture;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/** Checks that the limit of 100 MiB applies to the events that a small body expands to. */
class ExpandedEventsIT {
    private static final String LONG = "x".repeat(100_000);
    private static final String HEADER = "x".repeat(10_000);
    private static final String JSON = "application/json";
    private static final String PROTOBUF = "application/x-protobuf";

    /** The memory budget fits every request, so only the limit can refuse one. */
    @AutoClose
    private static final IngestFixture LOGS =
            new IngestFixture(Map.of("lynse.http.request-memory", "1GB"), ShipperRoutes.class);

    /**
     * A request whose size is a parameter.
     *
     * @param excessiveCount a number of events that exceeds the limit
     */
    private record Expansion(
            String name, int excessiveCount, IntFunction<HttpResponse<byte[]>> send) {
        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeEach
    void reset() {
        LOGS.reset();
    }

    static List<Expansion> expansions() {
        String attributes = "{'attributes':[{'key':'k','value':{'stringValue':'" + LONG + "'}}]}";
        String otlp =
                "{'resourceLogs':[{'resource':%s,'scopeLogs':[{'scope':%s,'logRecords':[%s]}]}]}";
        String loki = "{'streams':[{'stream':{'job':'" + LONG + "'},'values':[%s]}]}";
        String bulk = "{\"index\":{}}\n";
        return List.of(
                new Expansion(
                        "Loki labels in JSON",
                        3000,
                        n -> postJson("/loki/api/v1/push", loki.formatted(list("['0','a']", n)))),
                new Expansion(
                        "Loki labels in protobuf",
                        3000,
                        n ->
                                LOGS.send(
                                        "POST",
                                        "/loki/api/v1/push",
                                        lokiProtobuf(n),
                                        "Content-Type",
                                        PROTOBUF)),
                new Expansion(
                        "an OTLP resource in JSON",
                        1200,
                        n -> postJson("/v1/logs", otlp.formatted(attributes, "{}", list("{}", n)))),
                new Expansion(
                        "an OTLP scope in JSON",
                        1200,
                        n ->
                                postJson(
                                        "/otlp/v1/logs",
                                        otlp.formatted("{}", attributes, list("{}", n)))),
                new Expansion(
                        "an OTLP resource in protobuf",
                        1200,
                        n ->
                                LOGS.send(
                                        "POST",
                                        "/v1/logs",
                                        otlpProtobuf(n),
                                        "Content-Type",
                                        PROTOBUF)),
                new Expansion(
                        "a default of HEC items",
                        1200,
                        n ->
                                postJson(
                                        "/services/collector/event?source=" + LONG,
                                        "{'event':'a'}".repeat(n))),
                new Expansion(
                        "a default of HEC lines",
                        1200,
                        n ->
                                LOGS.post(
                                        "/services/collector/raw?sourcetype=" + LONG,
                                        "a\n".repeat(n))),
                new Expansion(
                        "a header of a bulk request",
                        12_000,
                        n -> LOGS.post("/_bulk", (bulk + "{}\n").repeat(n), "X-Source", HEADER)),
                new Expansion(
                        "a header of lines",
                        12_000,
                        n -> LOGS.post("/api/v1/ingest/raw", "a\n".repeat(n), "X-Source", HEADER)),
                new Expansion(
                        "a header of items",
                        12_000,
                        n ->
                                LOGS.post(
                                        "/api/v1/ingest",
                                        "[" + list("{\"event\":\"a\"}", n) + "]",
                                        "X-Source",
                                        HEADER)),
                new Expansion(
                        "the host of continuation lines",
                        1200,
                        n ->
                                LOGS.post(
                                        "/api/v1/ingest/raw",
                                        "2026-03-04T09:15:02Z host="
                                                + LONG
                                                + "\n"
                                                + " a\n".repeat(n - 1))),
                new Expansion(
                        "the names of nested members",
                        50,
                        n -> LOGS.post("/api/v1/ingest/raw", nestedLines(n))));
    }

    @ParameterizedTest
    @MethodSource("expansions")
    void refusesEventsAboveTheLimitAndStoresNothing(Expansion expansion) {
        assertThat(expansion.send().apply(expansion.excessiveCount()).statusCode()).isEqualTo(413);
        assertThat(LOGS.events).isEmpty();

        assertThat(expansion.send().apply(2).statusCode()).isBetween(200, 204);
        assertThat(LOGS.events).hasSize(2);
    }

    @Test
    void refusesABulkResponseAboveTheLimit() {
        var response = LOGS.post("/" + HEADER + "/_bulk", "{\"delete\":{}}\n".repeat(12_000));

        assertThat(response.statusCode()).isEqualTo(413);
    }

    @Test
    void acceptsAFewEmptyGzipMembersButNotARunThatWouldOverflowTheStack() throws IOException {
        assertThat(postAfterEmptyMembers(100_000).statusCode()).isEqualTo(400);
        assertThat(LOGS.events).isEmpty();

        assertThat(postAfterEmptyMembers(3).statusCode()).isEqualTo(200);
        assertThat(LOGS.events).hasSize(1);
    }

    private static HttpResponse<byte[]> postAfterEmptyMembers(int count) throws IOException {
        var body = new ByteArrayOutputStream();
        byte[] empty = gzip("");
        for (int i = 0; i < count; i++) body.write(empty);
        body.write(gzip("a\n"));
        return LOGS.send(
                "POST", "/api/v1/ingest/raw", body.toByteArray(), "Content-Encoding", "gzip");
    }

    private static byte[] gzip(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    /** Posts JSON in which apostrophes stand for quotes. */
    private static HttpResponse<byte[]> postJson(String path, String json) {
        return LOGS.post(path, json.replace('\'', '"'), "Content-Type", JSON);
    }

    private static String list(String element, int count) {
        return String.join(",", Collections.nCopies(count, element));
    }

    /** Returns lines of 90 kB whose field names take 2.4 MB. */
    private static String nestedLines(int count) {
        String members =
                IntStream.range(0, 10_000)
                        .mapToObj("\"%d\":1"::formatted)
                        .collect(Collectors.joining(","));
        return ("{\"" + "p".repeat(240) + "\":{" + members + "}}\n").repeat(count);
    }

    private static byte[] otlpProtobuf(int records) {
        var request = ExportLogsServiceRequest.newBuilder();
        var logs = request.addResourceLogsBuilder();
        KeyValue.Builder attribute = logs.getResourceBuilder().addAttributesBuilder();
        attribute.setKey("k").getValueBuilder().setStringValue(LONG);
        var scope = logs.addScopeLogsBuilder();
        for (int i = 0; i < records; i++) scope.addLogRecordsBuilder();
        return request.build().toByteArray();
    }

    private static byte[] lokiProtobuf(int entries) {
        ByteString labels = field(1, ByteString.copyFromUtf8("{job=\"" + LONG + "\"}"));
        ByteString entry = field(2, field(2, ByteString.copyFromUtf8("a")));
        byte[] message =
                field(1, labels.concat(ByteString.copyFrom(Collections.nCopies(entries, entry))))
                        .toByteArray();
        var compressor = new SnappyJavaCompressor();
        byte[] out = new byte[compressor.maxCompressedLength(message.length)];
        return Arrays.copyOf(
                out, compressor.compress(message, 0, message.length, out, 0, out.length));
    }

    private static ByteString field(int number, ByteString content) {
        var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
        return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
    }
}
