package io.lynse.http.shipper;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;
import io.lynse.http.ingest.BodyScanner;
import io.lynse.http.ingest.EventOrigin;
import io.lynse.http.ingest.IngestLimits;
import io.lynse.http.ingest.IngestProtocol;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.IngestService;
import io.lynse.http.ingest.TextSlice;
import io.lynse.query.event.LogEvent;
import io.lynse.query.extract.FieldExtractor;
import io.lynse.query.extract.JsonCursor;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/** One Elasticsearch bulk request, and its response with one item per action. */
final class BulkExchange {
    private static final String DEFAULT_STREAM = "default";
    private static final String INVALID_ACTION = "action_request_validation_exception";
    private static final String INVALID_DOCUMENT = "mapper_parsing_exception";
    private static final int BUFFER_BYTES = 16 << 10;

    private final long startNanos = System.nanoTime();
    private final String idPrefix = Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
    private final IngestRequest request;
    private final EventOrigin defaults;
    private final String defaultIndex;
    private final @Nullable String messageField;

    /** The JSON of the response's items, which can be larger than the request. */
    private ByteBuffer items;

    BulkExchange(IngestService ingest, HttpServletRequest http, @Nullable String pathIndex)
            throws IOException {
        defaults = EventOrigin.fromHeaders(http, DEFAULT_STREAM);
        defaultIndex = pathIndex != null ? pathIndex : defaults.stream();
        messageField = new QueryParameters(http.getQueryString()).textOrNull("_msg_field");
        request = ingest.begin(http, IngestProtocol.ELASTICSEARCH);
        items = request.memory().allocate(BUFFER_BYTES);
    }

    void serve(HttpServletResponse response) throws IOException {
        readActions(request.scanText());
        request.commit();
        long took = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        String head =
                "{\"took\":" + took + ",\"errors\":" + (request.failed() > 0) + ",\"items\":[";
        response.setContentType("application/json");
        response.setContentLength(head.length() + items.position() + 2);
        var out = response.getOutputStream();
        out.print(head);
        byte[] chunk = new byte[BUFFER_BYTES];
        for (items.flip(); items.hasRemaining(); ) {
            int count = Math.min(chunk.length, items.remaining());
            items.get(chunk, 0, count);
            out.write(chunk, 0, count);
        }
        out.print("]}");
    }

    private void readActions(BodyScanner lines) throws IOException {
        boolean afterUpdate = false;
        while (lines.nextLine()) {
            BulkAction action = BulkAction.parse(lines.piece());
            if (action == null) {
                if (!afterUpdate) throw malformedAction();
                afterUpdate = false; // the line is the body of the update
                continue;
            }
            afterUpdate = action.name().equals("update");
            if (!action.stores()) {
                fail(action, INVALID_ACTION, "log events cannot be updated or deleted");
            } else if (lines.nextLine()) {
                store(action, lines.piece());
            } else {
                fail(action, INVALID_ACTION, "the action has no document line");
            }
        }
    }

    private HttpRejection malformedAction() {
        return LogErrors.validation(
                "Malformed action line for item "
                        + (request.accepted() + request.failed() + 1)
                        + ": expected an object such as {\"index\":{\"_index\":\"app\"}} on one"
                        + " line. Nothing was stored.");
    }

    private void store(BulkAction action, @Nullable TextSlice document) {
        if (document == null) {
            fail(action, INVALID_DOCUMENT, IngestLimits.LINE_TOO_LONG);
            return;
        }
        EventOrigin origin;
        try {
            origin = defaults.withIndex(indexOf(action));
        } catch (HttpRejection invalid) {
            fail(action, "invalid_index_name_exception", invalid.reason());
            return;
        }
        LogEvent event = request.start(document);
        if (!FieldExtractor.json(document.bytes(), document.offset(), document.length(), event)) {
            fail(
                    action,
                    INVALID_DOCUMENT,
                    "the document must be a JSON object with at most "
                            + JsonCursor.DEPTH_MAX
                            + " levels");
            return;
        }
        LogEvent.Field message = messageField == null ? null : event.find(messageField);
        if (message != null) {
            var raw = new TextSlice(message.bytes(), message.offset(), message.length()).trim();
            if (raw.length() > 0) event.setRaw(raw.bytes(), raw.offset(), raw.length());
        }
        request.add(request.parser().finishDocument(event), origin);
        String id = action.id() != null ? action.id() : idPrefix + request.accepted();
        append(item(action, id).raw(",\"status\":201,\"result\":\"created\"}}"));
    }

    private void fail(BulkAction action, String type, String reason) {
        request.fail(reason);
        JsonOut item = item(action, Objects.requireNonNullElse(action.id(), ""));
        item.raw(",\"status\":400,\"error\":{\"type\":").string(type);
        append(item.raw(",\"reason\":").string(reason).raw("}}}"));
    }

    private String indexOf(BulkAction action) {
        String index = action.index();
        return index == null || index.isEmpty() ? defaultIndex : index;
    }

    private JsonOut item(BulkAction action, String id) {
        var item = new JsonOut(128).raw(items.position() == 0 ? "{" : ",{").string(action.name());
        return item.raw(":{\"_id\":").string(id).raw(",\"_index\":").string(indexOf(action));
    }

    private void append(JsonOut item) {
        if (item.size() > items.remaining())
            items = request.memory().grow(items, 2L * items.capacity() + item.size());
        items.put(item.toBytes());
    }
}
