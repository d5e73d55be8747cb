package io.lynse.http.route;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.Databases;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.Query;
import io.lynse.model.Reading;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.model.Vectors;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What every route needs.
 *
 * @param requestTimeout bounds a whole request
 * @param slowQuery      searches that take longer are logged; zero: none
 * @param auditing       whether changes of databases and collections are logged
 */
public record Edge(Databases databases, Limits limits, Duration requestTimeout, Duration slowQuery, boolean auditing) {

    private static final Logger log = LoggerFactory.getLogger(Edge.class);

    Deadline deadline() {
        return Deadline.after(requestTimeout);
    }

    /** Notes in the log that something was changed by request. */
    void audit(String action, String database, @Nullable String collection) {
        if (!auditing) return;
        log.atInfo().addKeyValue("action", action).addKeyValue("database", database).addKeyValue("collection", collection).log("audit");
    }

    void audit(String action, CollectionName name) {
        audit(action, name.database(), name.collection());
    }

    Rows read(CollectionName name, RowSelection selection, boolean withVectors, boolean withFields,
            RequestMemory memory, Reading reading, Deadline deadline) {
        return ResponseLimit.check(
                () -> databases.read(name, selection, withVectors, withFields, memory, reading, deadline));
    }

    Databases.SearchAnswer search(
            CollectionName name, Query query, RequestMemory memory, Reading reading, Deadline deadline) {
        return ResponseLimit.check(() -> databases.search(name, query, memory, reading, deadline));
    }

    Databases.BatchAnswer batchSearch(CollectionName name, Vectors queries, Query.Options options,
            RequestMemory memory, Reading reading, Deadline deadline) {
        return ResponseLimit.check(() -> databases.batchSearch(name, queries, options, memory, reading, deadline));
    }

    /** Runs a search, and notes in the log when it took long. */
    <T> T timed(String route, CollectionName name, int k, Supplier<T> search) {
        if (slowQuery.isZero()) return search.get();
        long start = System.nanoTime();
        T answer = search.get();
        long nanos = System.nanoTime() - start;
        if (nanos > slowQuery.toNanos()) {
            log.atWarn().addKeyValue("route", route).addKeyValue("database", name.database()).addKeyValue("collection", name.collection())
                    .addKeyValue("k", k).addKeyValue("millis", nanos / 1_000_000).log("slow_query");
        }
        return answer;
    }

    static LynseException invalid(String field, String reason) {
        return new LynseException(new LynseError.InvalidArgument(field, reason));
    }
}
