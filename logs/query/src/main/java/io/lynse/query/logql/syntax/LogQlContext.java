package io.lynse.query.logql.syntax;

import io.lynse.query.syntax.QueryNotes;

import java.time.Instant;
import java.util.function.Supplier;

/**
 * Connects LogQL text to the native query that embeds it.
 *
 * @param now returns the start of the query. A call keeps the shards from reusing a cached result.
 * @param newSyntax records syntax that release 0.3.0 rejects or reads differently
 */
public record LogQlContext(Supplier<Instant> now, Runnable newSyntax) {
    /** For text that is only validated or inspected. */
    static final LogQlContext DETACHED = new LogQlContext(() -> Instant.EPOCH, () -> {});

    public static LogQlContext of(QueryNotes notes) {
        return new LogQlContext(notes::now, notes::requireFourthVersion);
    }
}
