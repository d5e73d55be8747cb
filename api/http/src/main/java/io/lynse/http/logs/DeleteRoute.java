package io.lynse.http.logs;

import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.auth.KeyScope.Kind;
import io.lynse.http.error.LogErrors;
import io.lynse.http.origin.OriginFilter;
import io.lynse.http.routetable.Access;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.DeletionOutcome;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryException;

import jakarta.servlet.http.HttpServletRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import java.util.function.Supplier;

/** Serves the requests to {@code POST /query} that have the command {@code delete}. */
final class DeleteRoute {
    private static final Logger log = LoggerFactory.getLogger(DeleteRoute.class);

    private static final long LIMIT_OF_CLI = 1_000;

    private final LogQueries queries;
    private final QueryGate gate;
    private final Supplier<DeletionTarget> target;

    DeleteRoute(LogQueries queries, QueryGate gate, Supplier<DeletionTarget> target) {
        this.queries = queries;
        this.gate = gate;
        this.target = target;
    }

    boolean serves(HttpServletRequest request, LogQuery query) {
        return request.getMethod().equals("POST") && queries.isDeletion(query);
    }

    /** Returns the outcome of a complete deletion or dry run, and otherwise throws. */
    DeletionOutcome run(
            HttpServletRequest request, LogParameters parameters, LogQuery query, boolean dryRun) {
        // Subsearches must read what they read without delete, so the scope stays that of reads.
        Caller.requireOnAnyData(Access.ADMIN, "The command delete");
        KeyScope readable = Caller.scope();
        KeyScope deletable = Caller.scope(Access.ADMIN);
        NamePatterns streams = deletable.names(Kind.STREAM);
        boolean readsMore = !streams.equals(readable.names(Kind.STREAM));
        OriginFilter.refuseFromBrowser(request, "delete", "Run lynse delete-events.");
        parameters.requireStrict(request);
        // The command lynse query sends the default limit with every query.
        if (parameters.integer("limit", LIMIT_OF_CLI, 0, Long.MAX_VALUE) != LIMIT_OF_CLI
                || parameters.integer("offset", 0, 0, Long.MAX_VALUE) != 0) {
            throw LogErrors.validation(
                    "limit and offset cannot restrict delete, which deletes every match. Remove"
                            + " them, and narrow the query.");
        }
        return gate.runWrite(deadline -> {
            if (dryRun || readsMore) {
                DeletionOutcome matches = complete(queries.delete(query, null, deadline));
                for (String stream : matches.eventsByStream().keySet())
                    deletable.require(Kind.STREAM, stream);
                if (dryRun) return matches;
            }
            return complete(deleteAudited(streams, query, deadline));
        });
    }

    private static DeletionOutcome complete(DeletionOutcome outcome) {
        QueryException failure = outcome.failure();
        if (failure != null) throw failure;
        return outcome;
    }

    /**
     * The records have neither the query nor an error message, because these can contain the
     * secret.
     */
    private DeletionOutcome deleteAudited(NamePatterns streams, LogQuery query, Deadline deadline) {
        audit().addKeyValue("outcome", "begun").log("audit");
        DeletionOutcome outcome = null;
        try {
            outcome = queries.deleteIn(streams, query, target.get(), deadline);
            return outcome;
        } finally {
            LoggingEventBuilder event = audit();
            if (outcome != null)
                event =
                        event.addKeyValue("events", outcome.events())
                                .addKeyValue("streams", outcome.eventsByStream());
            event.addKeyValue(
                            "outcome",
                            outcome != null && outcome.failure() == null ? "done" : "failed")
                    .log("audit");
        }
    }

    private static LoggingEventBuilder audit() {
        return Caller.attributeWithTargets(log.atInfo().addKeyValue("action", "delete_events"));
    }
}
