package io.lynse.http.route;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.limit.Limits;
import io.lynse.http.running.RunningQuery;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * The dependencies and settings that all routes share.
 *
 * @param requestTimeout the time limit of a whole request
 * @param auditing whether changes to databases and collections are logged
 */
public record RouteContext(Limits limits, Duration requestTimeout, boolean auditing) {

    private static final Logger log = LoggerFactory.getLogger(RouteContext.class);

    /** Returns the deadline of a request. That of a query also expires if it is cancelled. */
    public Deadline deadline() {
        return Deadline.after(requestTimeout).controlledBy(RunningQuery.currentControl());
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

    public static LynseException invalid(String field, String reason) {
        return new LynseException(new LynseError.InvalidArgument(field, reason));
    }
}
