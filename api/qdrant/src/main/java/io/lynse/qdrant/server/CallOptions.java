package io.lynse.qdrant.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.lynse.http.running.QueryDetails;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.request.ReadContext.Consistency;
import io.lynse.model.request.ReadContext.From;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Points.ReadConsistency;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;

/** Reads the options that many requests have under the same name. */
final class CallOptions {
    private static final List<String> BATCH_FIELDS =
            List.of("query_points", "search_points", "recommend_points", "discover_points");

    private CallOptions() {}

    /** Returns the deadline, shortened by the request's {@code timeout} in seconds. */
    static Deadline deadline(Message request, Deadline limit) {
        if (!(valueOf(request, "timeout") instanceof Long seconds)) return limit;
        QdrantErrors.requireAtLeast("timeout", seconds, 1);
        // The field is unsigned.
        return seconds < 0 || seconds > Integer.MAX_VALUE
                ? limit
                : limit.atMost(Duration.ofSeconds(seconds));
    }

    /** A read that must consult more than one replica in Qdrant is a strong read. */
    static ReadContext reading(Message request, From from) {
        if (valueOf(request, "read_consistency") instanceof ReadConsistency consistency) {
            if (consistency.hasFactor()) {
                QdrantErrors.requireAtLeast("read_consistency.factor", consistency.getFactor(), 1);
            }
            if (consistency.hasType() || Long.compareUnsigned(consistency.getFactor(), 1) > 0)
                return new ReadContext(Consistency.STRONG, From.PRIMARY);
        }
        return new ReadContext(Consistency.DEFAULT, from).skipping(offset(request));
    }

    /**
     * Returns the number of hits that a search skips. For a batch, it is the first that is not 0.
     */
    private static long offset(Message request) {
        if (valueOf(request, "offset") instanceof Long offset) return offset;
        for (String name : BATCH_FIELDS) {
            FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
            for (int i = 0; field != null && i < request.getRepeatedFieldCount(field); i++) {
                long offset = offset((Message) request.getRepeatedField(field, i));
                if (offset != 0) return offset;
            }
        }
        return 0;
    }

    /** Describes a request by its collection, its limit and its outermost filter. */
    static QueryDetails details(Message request) {
        return new QueryDetails(
                null,
                collection(request),
                valueOf(request, "limit") instanceof Number limit ? limit.intValue() : null,
                () -> valueOf(request, "filter") instanceof Message filter ? print(filter) : null);
    }

    /** Returns the collection or alias that a request names, or null. */
    static @Nullable String collection(Message request) {
        return valueOf(request, "collection_name") instanceof String name ? name : null;
    }

    private static String print(Message filter) {
        int bytes = filter.getSerializedSize();
        return bytes > QueryDetails.TEXT_CHARS_MAX
                ? "(a filter of " + bytes + " bytes)"
                : TextFormat.printer()
                        .escapingNonAscii(false)
                        .emittingSingleLine(true)
                        .printToString(filter)
                        .strip();
    }

    private static @Nullable Object valueOf(Message request, String name) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
        return field != null && request.hasField(field) ? request.getField(field) : null;
    }
}
