package io.lynse.http.route;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.limit.Limits;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * The dependencies and settings that all routes share.
 *
 * @param requestTimeout the time limit of a whole request
 * @param slowQuery searches that take longer are logged; zero disables this
 * @param auditing whether changes to databases and collections are logged
 */
public record RouteContext(
        Limits limits, Duration requestTimeout, Duration slowQuery, boolean auditing) {

    private static final Logger log = LoggerFactory.getLogger(RouteContext.class);

    public Deadline deadline() {
        return Deadline.after(requestTimeout);
    }

    /** Writes an audit log entry for a change, if auditing is enabled. */
    public void audit(String action, String database, @Nullable String collection) {
        if (!auditing) return;
        Caller.attribute(log.atInfo().addKeyValue("action", action))
                .addKeyValue("database", database)
                .addKeyValue("collection", collection)
                .addKeyValue("outcome", "done")
                .log("audit");
    }

    public void audit(String action, CollectionName name) {
        audit(action, name.database(), name.collection());
    }

    /** Runs a search, and logs it if it is slow. */
    public <T> T timed(String route, CollectionName name, int k, Supplier<T> search) {
        if (slowQuery.isZero()) return search.get();
        long start = System.nanoTime();
        T result = search.get();
        long nanos = System.nanoTime() - start;
        if (nanos > slowQuery.toNanos()) {
            log.atWarn()
                    .addKeyValue("route", route)
                    .addKeyValue("database", name.database())
                    .addKeyValue("collection", name.collection())
                    .addKeyValue("k", k)
                    .addKeyValue("millis", nanos / 1_000_000)
                    .log("slow_query");
        }
        return result;
    }

    public static LynseException invalid(String field, String reason) {
        return new LynseException(new LynseError.InvalidArgument(field, reason));
    }
}
