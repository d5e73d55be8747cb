package io.lynse.qdrant.model;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.row.RowId;

/** Creates errors with the HTTP status and the message prefix that Qdrant's clients expect. */
public final class QdrantErrors {
    private QdrantErrors() {}

    /** Returns the error for a value that does not fit the collection. */
    public static HttpRejection wrongInput(String reason) {
        return new HttpRejection(400, "invalid_argument", "Wrong input: " + reason);
    }

    /** Returns the error for options that contradict each other, or that exceed a limit. */
    public static HttpRejection badRequest(String reason) {
        return new HttpRejection(400, "invalid_argument", "Bad request: " + reason);
    }

    /** Returns the error for a value that no collection accepts. */
    public static HttpRejection validation(String field, String reason) {
        return new HttpRejection(
                422,
                "invalid_argument",
                "Validation error in JSON body: [" + field + ": " + reason + "]");
    }

    public static HttpRejection invalidCollectionName(String reason) {
        return new HttpRejection(
                422,
                "invalid_argument",
                "Validation error in path parameters: [collection_name: " + reason + "]");
    }

    public static HttpRejection notFound(String reason) {
        return new HttpRejection(404, "not_found", "Not found: " + reason);
    }

    public static HttpRejection missingCollection(String name) {
        return notFound("Collection `" + name + "` doesn't exist!");
    }

    public static HttpRejection missingPoint(RowId id) {
        return notFound("No point with id " + PointIds.toText(id) + " found");
    }

    /** Returns the error for a name in use. Clients search the text for "already exists". */
    public static HttpRejection alreadyExists(String reason) {
        return new HttpRejection(409, "already_exists", "Wrong input: " + reason);
    }

    /** Returns the error for a feature of Qdrant that Lynse does not have. */
    public static HttpRejection unsupported(String feature) {
        return new HttpRejection(
                400, "unsupported", "Bad request: Lynse does not support " + feature);
    }

    /** Returns the error for a part of a gRPC request that only a newer client can send. */
    public static HttpRejection newer(String part) {
        return unsupported(part + ", which is newer than Qdrant 1.20");
    }

    public static HttpRejection unknownField(String messageType, int number) {
        return newer("field " + number + " of the message " + messageType);
    }

    /** Verifies that an unsigned number is at least {@code min}. */
    public static void requireAtLeast(String field, long value, long min) {
        if (Long.compareUnsigned(value, min) < 0) {
            throw validation(field, "value " + value + " invalid, must be " + min + " or larger");
        }
    }
}
