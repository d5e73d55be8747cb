package io.lynse.tests.overload;

import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;

import io.airlift.compress.v3.snappy.SnappyJavaCompressor;
import io.lynse.testkit.http.Api;
import io.lynse.tests.overload.Request.Port;
import io.lynse.wire.Varints;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.resource.v1.Resource;

import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates large, expanding and awkward requests for each ingest protocol. */
final class IngestRequests {
    /** A retention rule limits the size of the streams with this prefix. */
    static final String STREAM = "bulk";

    private static final String JSON = "application/json";
    private static final String PROTOBUF = "application/x-protobuf";
    private static final int BODY_BYTES_MAX = 40 << 20;

    /** Keeps the shared text within the limit of a request's headers. */
    private static final int HEADER_CHARS_MAX = 8000;

    private IngestRequests() {}

    /**
     * The events of one request.
     *
     * @param line a JSON object, which is the text of every event
     * @param shared a value that the protocol copies into every event
     */
    private record Events(String shape, String line, int count, String shared) {
        static Events generate(int bodyBytesMax, int sharedCharsMax, RandomGenerator random) {
            int members = Grammar.logUniform(100, 10_000, random);
            String shape =
                    Grammar.pick(
                            List.of("tiny", "long", "wide", "nested", "escaped", "deep"), random);
            String line =
                    switch (shape) {
                        case "tiny" -> "{\"a\":1}";
                        case "long" ->
                                "{\"message\":\"" + TrialData.words(members * 90, random) + "\"}";
                        case "wide" -> members(members, random.nextInt(100));
                        case "nested" ->
                                "{\"" + "p".repeat(240) + "\":" + members(members, 0) + "}";
                        case "escaped" -> wrap(wrap(wrap("é \u001b[1m k=v ".repeat(members))));
                        default -> "{\"a\":".repeat(50) + members(20, 0) + "}".repeat(50);
                    };
            int bodyBytes = Grammar.logUniform(100_000, bodyBytesMax, random);
            int sharedChars =
                    random.nextBoolean() ? 8 : Grammar.logUniform(100, sharedCharsMax, random);
            return new Events(
                    shape,
                    line,
                    Math.max(1, bodyBytes / (2 * line.length() + 20)),
                    "x".repeat(sharedChars));
        }

        private static String members(int count, int prefix) {
            return IntStream.range(0, count)
                    .mapToObj(i -> "\"k" + prefix + "_" + i + "\":" + i)
                    .collect(Collectors.joining(",", "{", "}"));
        }

        private static String wrap(String inner) {
            return "{\"log\":" + quote(inner) + "}";
        }

        @Override
        public String toString() {
            return "%d %s lines of %d characters, which share %d"
                    .formatted(count, shape, line.length(), shared.length());
        }
    }

    static Request lines(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, HEADER_CHARS_MAX, random);
        String path = "/api/v1/ingest/raw?multiline=" + random.nextBoolean();
        return withHeaders(path, repeat(events.line + "\n", events.count), events, random);
    }

    static Request items(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, HEADER_CHARS_MAX, random);
        ByteString body = list("[", item(events, random), events.count, "]");
        return withHeaders("/api/v1/ingest", body, events, random);
    }

    static Request hec(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, HEADER_CHARS_MAX, random);
        return withHeaders(
                "/services/collector/event",
                repeat(item(events, random), events.count),
                events,
                random);
    }

    private static String item(Events events, RandomGenerator random) {
        return random.nextBoolean()
                ? "{\"event\":" + quote(events.line) + "}"
                : "{\"event\":\"a\",\"fields\":" + events.line + "}";
    }

    static Request bulk(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, HEADER_CHARS_MAX, random);
        // The response has an item for each action, also for a refused one.
        String action =
                Grammar.pick(
                        List.of("{}", "{\"_id\":\"1\"}", "{\"_index\":\"not a name\"}"), random);
        String pair = "{\"index\":" + action + "}\n" + events.line + "\n";
        return withHeaders("/_bulk", repeat(pair, events.count), events, random);
    }

    private static Request withHeaders(
            String path, ByteString body, Events events, RandomGenerator random) {
        return sometimesGzipped(
                post(path, JSON, body, events).withHeader("X-Source", events.shared), random);
    }

    static Request lokiJson(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, 900_000, random);
        return sometimesGzipped(lokiJson(events.shared, events.count, events.line, events), random);
    }

    static Request lokiJson(String label, int entries, String line, Object description) {
        ByteString body =
                list(
                        "{\"streams\":[{\"stream\":{\"job\":\"" + label + "\"},\"values\":[",
                        "[\"0\"," + quote(line) + "]",
                        entries,
                        "]}]}");
        return post("/loki/api/v1/push", JSON, body, description);
    }

    static Request lokiProtobuf(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, 900_000, random);
        ByteString labels = field(1, ByteString.copyFromUtf8("{job=\"" + events.shared + "\"}"));
        ByteString entry = field(2, field(2, ByteString.copyFromUtf8(events.line)));
        byte[] message = field(1, labels.concat(repeat(entry, events.count))).toByteArray();
        var snappy = new SnappyJavaCompressor();
        byte[] out = new byte[snappy.maxCompressedLength(message.length)];
        int length = snappy.compress(message, 0, message.length, out, 0, out.length);
        return post("/loki/api/v1/push", PROTOBUF, ByteString.copyFrom(out, 0, length), events);
    }

    static Request otlpJson(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, 400_000, random);
        String attributes =
                "{\"attributes\":[{\"key\":\"service.name\",\"value\":{\"stringValue\":\""
                        + events.shared
                        + "\"}}]}";
        ByteString body =
                list(
                        "{\"resourceLogs\":[{\"resource\":%1$s,\"scopeLogs\":[{\"scope\":%1$s,\"logRecords\":["
                                .formatted(attributes),
                        "{\"body\":{\"stringValue\":" + quote(events.line) + "}}",
                        events.count,
                        "]}]}]}");
        return sometimesGzipped(post("/v1/logs", JSON, body, events), random);
    }

    static Request otlpProtobuf(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, 900_000, random);
        return sometimesGzipped(
                post("/otlp/v1/logs", PROTOBUF, otlpMessage(events), events), random);
    }

    static Request otlpGrpc(RandomGenerator random) {
        var events = Events.generate(BODY_BYTES_MAX, 900_000, random);
        return new Request(
                Port.OTLP_GRPC,
                "opentelemetry.proto.collector.logs.v1.LogsService/Export",
                Map.of("x-index", STREAM),
                otlpMessage(events),
                events.toString());
    }

    private static ByteString otlpMessage(Events events) {
        var resource = Resource.newBuilder();
        resource.addAttributesBuilder()
                .setKey("service.name")
                .getValueBuilder()
                .setStringValue(events.shared);
        var record = LogRecord.newBuilder();
        record.getBodyBuilder().setStringValue(events.line);
        ByteString records = repeat(field(2, record.build().toByteString()), events.count);
        return field(1, field(1, resource.build().toByteString()).concat(field(2, records)));
    }

    static Request syslog(RandomGenerator random) {
        var events = Events.generate(2 << 20, 10_000, random);
        String message =
                "<13>1 - web app - - [meta@1 shared=\""
                        + events.shared
                        + "\"] "
                        + events.line
                        + "\n";
        int count = Math.clamp((2 << 20) / message.length(), 1, events.count);
        return new Request(Port.SYSLOG, "", Map.of(), repeat(message, count), events.toString());
    }

    private static Request post(String path, String type, ByteString body, Object description) {
        return Request.post(path, type, body, path + " " + description)
                .withHeader("X-Index", STREAM);
    }

    private static Request sometimesGzipped(Request request, RandomGenerator random) {
        return random.nextInt(3) == 0 ? request.gzipped() : request;
    }

    private static String quote(String text) {
        return Api.JSON.writeValueAsString(text);
    }

    private static ByteString list(String start, String element, int count, String end) {
        return ByteString.copyFromUtf8(start)
                .concat(repeat(element + ",", count - 1))
                .concat(ByteString.copyFromUtf8(element + end));
    }

    private static ByteString repeat(String text, int count) {
        return repeat(ByteString.copyFromUtf8(text), count);
    }

    /** The halves share their bytes, so a large body takes little heap in the test. */
    private static ByteString repeat(ByteString part, int count) {
        if (count == 0) return ByteString.EMPTY;
        ByteString half = repeat(part, count / 2);
        ByteString whole = count % 2 == 0 ? half.concat(half) : half.concat(half).concat(part);
        return whole.size() < 64 << 10 ? ByteString.copyFrom(whole.toByteArray()) : whole;
    }

    /** Returns a length-delimited protobuf field. */
    private static ByteString field(int number, ByteString content) {
        byte[] head = new byte[6];
        head[0] = (byte) ((number << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        return ByteString.copyFrom(head, 0, Varints.write(head, 1, content.size())).concat(content);
    }
}
