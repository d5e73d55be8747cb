package io.lynse.shippers.elasticsearch;

import io.lynse.error.LynseError;
import io.lynse.events.model.IngestReport;
import io.lynse.http.codec.JsonOut;
import io.lynse.ingest.EventCollector.EventPlace;
import io.lynse.model.logs.SkippedEvents;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one Elasticsearch document.
 *
 * @param kind the result of a success, or the type of an error
 * @param reason null for a success
 */
record DocumentStatus(int status, String kind, @Nullable String reason) {
    private static final DocumentStatus CREATED = new DocumentStatus(201, "created", null);
    private static final DocumentStatus UNCHANGED = new DocumentStatus(200, "noop", null);
    private static final String CONFLICT = "version_conflict_engine_exception";
    private static final DocumentStatus EXISTS =
            new DocumentStatus(409, CONFLICT, "a document with this _id already exists");
    private static final DocumentStatus DIFFERS =
            new DocumentStatus(
                    409,
                    CONFLICT,
                    "another document with this _id already exists, and log events cannot be"
                            + " updated");

    static DocumentStatus invalid(String type, String reason) {
        return new DocumentStatus(400, type, reason);
    }

    /**
     * Returns the status of an event that was committed.
     *
     * @param createOnly whether the action is {@code create}, for which an existing id is an error
     */
    static DocumentStatus of(IngestReport report, EventPlace place, boolean createOnly) {
        return switch (report.outcome(place.batch())) {
            case IngestReport.Stored(SkippedEvents skipped) -> {
                if (!skipped.repeated().get(place.position())) yield CREATED;
                if (skipped.conflicting().get(place.position())) yield DIFFERS;
                yield createOnly ? EXISTS : UNCHANGED;
            }
            case IngestReport.Refused(String reason) -> invalid("validation_exception", reason);
            case IngestReport.Throttled throttled -> of(throttled);
            // 429 is the only item status that all bulk clients retry.
            case IngestReport.Failed(LynseError error) ->
                    new DocumentStatus(429, "unavailable_shards_exception", error.message());
        };
    }

    static DocumentStatus of(IngestReport.Throttled throttled) {
        return new DocumentStatus(429, "es_rejected_execution_exception", throttled.reason());
    }

    boolean failed() {
        return reason != null;
    }

    /** Writes the status and the result or the error, as further members of an open object. */
    JsonOut writeMembers(JsonOut out) {
        out.raw(",\"status\":").number(status);
        if (reason == null) return out.raw(",\"result\":").string(kind);
        return out.raw(",\"error\":{\"type\":")
                .string(kind)
                .raw(",\"reason\":")
                .string(reason)
                .raw("}");
    }
}
