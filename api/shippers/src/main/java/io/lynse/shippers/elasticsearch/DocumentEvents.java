package io.lynse.shippers.elasticsearch;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.JsonCursor;
import io.lynse.events.model.EventId;
import io.lynse.events.model.LogEvent;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.IngestService;
import io.lynse.http.ingest.RequestOrigin;
import io.lynse.ingest.EventCollector.EventPlace;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.IngestProtocol;
import io.lynse.ingest.InvalidIndexException;
import io.lynse.ingest.TextSlice;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;

/** Converts the Elasticsearch documents of one request to events. Not thread-safe. */
final class DocumentEvents {
    private static final String DEFAULT_STREAM = "default";
    private static final String INVALID_DOCUMENT = "mapper_parsing_exception";

    /** What happened to a document before the commit. */
    sealed interface Result {}

    /** The id is the given one, or a generated one. */
    record Added(String id, EventPlace place) implements Result {}

    record Invalid(DocumentStatus status) implements Result {}

    private final String idPrefix = Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
    private final IngestRequest request;
    private final EventOrigin defaults;
    private final @Nullable String messageField;

    DocumentEvents(IngestService ingest, HttpServletRequest http) throws IOException {
        defaults = RequestOrigin.of(http, DEFAULT_STREAM);
        messageField = new QueryParameters(http.getQueryString()).textOrNull("_msg_field");
        request = ingest.begin(http, IngestProtocol.ELASTICSEARCH);
    }

    IngestRequest request() {
        return request;
    }

    String defaultIndex() {
        return defaults.stream();
    }

    /**
     * Adds a document to the request, or counts it as failed.
     *
     * @param document null if it exceeds its limit
     */
    Result add(String index, @Nullable String id, @Nullable TextSlice document) {
        if (document == null || document.length() > IngestLimits.LINE_BYTES_MAX)
            return fail(INVALID_DOCUMENT, IngestLimits.LINE_TOO_LONG);
        EventOrigin origin;
        try {
            origin = defaults.withIndex(index);
        } catch (InvalidIndexException invalid) {
            return fail("invalid_index_name_exception", invalid.reason());
        }
        LogEvent event = request.start(document);
        if (!FieldExtractor.json(document.bytes(), document.offset(), document.length(), event)) {
            return fail(
                    INVALID_DOCUMENT,
                    "the document must be a JSON object with at most "
                            + JsonCursor.DEPTH_MAX
                            + " levels");
        }
        LogEvent.Field message = messageField == null ? null : event.find(messageField);
        if (message != null) {
            var raw = new TextSlice(message.bytes(), message.offset(), message.length()).trim();
            if (raw.length() > 0) event.setRaw(raw.bytes(), raw.offset(), raw.length());
        }
        long time = request.parser().finishDocument(event);
        if (id == null || id.isEmpty())
            return new Added(idPrefix + (request.accepted() + 1), request.add(time, origin, null));
        EventId hash =
                EventId.of(
                        origin.stream(),
                        id,
                        document.bytes(),
                        document.offset(),
                        document.length());
        return new Added(id, request.add(time, origin, hash));
    }

    Invalid fail(String type, String reason) {
        request.fail(reason);
        return new Invalid(DocumentStatus.invalid(type, reason));
    }
}
