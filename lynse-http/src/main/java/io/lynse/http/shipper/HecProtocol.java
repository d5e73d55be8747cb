package io.lynse.http.shipper;

import static io.lynse.http.shipper.ShipperProtocol.constant;
import static io.lynse.http.shipper.ShipperProtocol.sendJson;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.LogErrors;
import io.lynse.http.error.LogErrors.LogError;
import io.lynse.http.ingest.BodyScanner;
import io.lynse.http.ingest.EventItems;
import io.lynse.http.ingest.EventOrigin;
import io.lynse.http.ingest.IngestLimits;
import io.lynse.http.ingest.IngestProtocol;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.IngestService;
import io.lynse.http.ingest.TextSlice;
import io.lynse.http.limit.BodyFilter;
import io.lynse.memory.RequestMemory;
import io.lynse.query.event.FieldType;
import io.lynse.query.extract.JsonCursor;
import io.lynse.query.extract.JsonSyntaxException;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.web.HttpRequestHandler;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Serves Splunk's HTTP Event Collector (HEC). A request is stored completely or refused. */
final class HecProtocol implements ShipperProtocol {
    private static final String PREFIX = "/services/collector";

    /** HEC's error texts are fixed, so the cause is sent in this header. */
    private static final String REASON_HEADER = "X-Lynse-Error";

    private static final int REASON_LENGTH_MAX = 512;
    private static final int ACKS_MAX = 100_000;
    private static final int HEAP_PER_ACK = 128;

    private final IngestService ingest;
    private final AtomicLong nextAckId = new AtomicLong();

    HecProtocol(IngestService ingest) {
        this.ingest = ingest;
    }

    @Override
    public @Nullable HttpRequestHandler route(String method, String path) {
        if (!path.startsWith(PREFIX)) return null;
        String endpoint = path.substring(PREFIX.length());
        if (endpoint.equals("/health") || endpoint.equals("/health/1.0")) {
            return method.equals("GET") || method.equals("HEAD")
                    ? constant(200, "{\"text\":\"HEC is healthy\",\"code\":17}")
                    : null;
        }
        HttpRequestHandler post =
                switch (endpoint) {
                    case "", "/", "/event", "/event/1.0" -> this::events;
                    case "/raw", "/raw/1.0" -> this::lines;
                    case "/ack" -> this::acknowledge;
                    default -> null;
                };
        // Docker's logging driver tests the connection with OPTIONS.
        if (post != null && method.equals("OPTIONS"))
            return (_, response) -> response.setHeader("Allow", "POST, OPTIONS");
        return method.equals("POST") ? post : null;
    }

    private void events(HttpServletRequest http, HttpServletResponse response) throws IOException {
        IngestRequest request = ingest.begin(http, IngestProtocol.HEC);
        var items = new EventItems(request, origin(http));
        BodyScanner body = request.scanText();
        try {
            do {
                items.readNext(body);
            } while (request.failed() == 0 && body.peekToken() >= 0);
        } catch (JsonSyntaxException invalid) {
            request.fail(String.valueOf(invalid.getMessage()));
        }
        commit(request, http, response);
    }

    private void lines(HttpServletRequest http, HttpServletResponse response) throws IOException {
        IngestRequest request = ingest.begin(http, IngestProtocol.HEC);
        request.addLines(origin(http));
        commit(request, http, response);
    }

    private static EventOrigin origin(HttpServletRequest http) {
        var query = new QueryParameters(http.getQueryString());
        return EventOrigin.fromHeaders(http, EventOrigin.MAIN_STREAM)
                .with(
                        query.textOrNull("index"),
                        query.textOrNull("host"),
                        query.textOrNull("source"),
                        query.textOrNull("sourcetype"));
    }

    private void commit(
            IngestRequest request, HttpServletRequest http, HttpServletResponse response)
            throws IOException {
        String failure = request.firstFailure();
        if (failure != null) throw LogErrors.validation(failure);
        request.commit();
        var body = new JsonOut(64).raw("{\"text\":\"Success\",\"code\":0");
        if (http.getHeader("X-Splunk-Request-Channel") != null
                || new QueryParameters(http.getQueryString()).textOrNull("channel") != null) {
            body.raw(",\"ackId\":").number(nextAckId.getAndIncrement());
        }
        sendJson(response, 200, body.raw("}"));
    }

    /** Confirms every id, because an id is issued only after its events are durable. */
    private void acknowledge(HttpServletRequest http, HttpServletResponse response)
            throws IOException {
        RequestMemory memory = BodyFilter.memory(http);
        Map<String, Boolean> acks = null;
        try {
            var body = new BodyScanner(http.getInputStream(), memory);
            body.nextObject();
            TextSlice object = body.piece();
            if (object == null) throw LogErrors.validation(IngestLimits.ITEM_TOO_LARGE);
            JsonCursor json = object.json();
            for (json.beginObject(); json.nextMember(); ) {
                if (json.name().equals("acks")) {
                    acks = readAcks(json, memory);
                } else {
                    json.readValue();
                }
            }
        } catch (JsonSyntaxException invalid) {
            throw LogErrors.invalidJson(String.valueOf(invalid.getMessage()));
        }
        if (acks == null) throw LogErrors.validation("acks is missing");
        sendJson(response, 200, new JsonOut(64).object(Map.of("acks", acks)));
    }

    private static Map<String, Boolean> readAcks(JsonCursor json, RequestMemory memory) {
        var acks = new LinkedHashMap<String, Boolean>();
        for (json.beginArray(); json.nextElement(); ) {
            if (json.readValue() != FieldType.LONG || acks.size() == ACKS_MAX)
                throw LogErrors.validation("acks must be at most " + ACKS_MAX + " integers");
            memory.countHeap(HEAP_PER_ACK);
            acks.put(json.text(), true);
        }
        return acks;
    }

    @Override
    public void send(HttpServletRequest request, HttpServletResponse response, LogError error)
            throws IOException {
        String reason = error.message().replaceAll("[^ -~]", "?");
        response.setHeader(
                REASON_HEADER, reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)));
        JsonOut body =
                switch (error.status()) {
                    case 400 -> status("Invalid data format", 6);
                    case 401 ->
                            error.code().equals("AUTH_REQUIRED")
                                    ? status("Token is required", 2)
                                    : status("Invalid authorization", 3);
                    case 403 -> status(error.message(), 4);
                    case 429, 503 -> status("Server is busy", 9);
                    default -> status(error.message(), error.status() < 500 ? 6 : 8);
                };
        sendJson(response, error.status(), body);
    }

    private static JsonOut status(String text, int code) {
        return new JsonOut(64)
                .raw("{\"text\":")
                .string(text)
                .raw(",\"code\":")
                .number(code)
                .raw("}");
    }
}
