package io.lynse.qdrant.strict;

import io.lynse.http.error.HttpRejection;
import io.lynse.qdrant.model.QdrantErrors;

/** Creates the errors of strict mode. Most texts are Qdrant's, because clients search them. */
final class Violations {
    private Violations() {}

    static HttpRejection of(String problem, String help) {
        return QdrantErrors.badRequest(problem + ". Help: " + help);
    }

    /** Returns whether a limit is set and a value exceeds it. Both numbers are unsigned. */
    static boolean exceeds(long value, boolean isSet, long limit) {
        return isSet && Long.compareUnsigned(value, limit) > 0;
    }

    /** Throws if a limit is set and a parameter exceeds it. Both numbers are unsigned. */
    static void requireAtMost(String parameter, long value, boolean isSet, long limit) {
        if (exceeds(value, isSet, limit))
            throw exceeded(parameter, Long.toUnsignedString(value), Long.toUnsignedString(limit));
    }

    static HttpRejection exceeded(String parameter, Object value, Object limit) {
        return of(
                "Limit exceeded %s > %s for \"%s\"".formatted(value, limit, parameter),
                "Reduce the \"%s\" parameter to or below %s.".formatted(parameter, limit));
    }
}
