package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.query.api.QueryException;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.QueryFormatter;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Runs and formats log queries and metric queries. */
@RestController
final class QueryHandlers {
    private final LokiQueries queries;

    QueryHandlers(LokiQueries queries) {
        this.queries = queries;
    }

    @RequestMapping(
            path = "/loki/api/v1/query",
            method = {GET, POST})
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_LOG_QUERY})
    void instant(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        Map<String, Object> data =
                switch (LogQl.kind(request.query())) {
                    case LOG ->
                            throw LogErrors.validation(
                                    "a log query cannot be an instant query; use a range query"
                                            + " (query_range)");
                    case VECTOR -> LokiResponses.vector(queries.instant(request).series());
                    case SCALAR ->
                            LokiResponses.result(
                                    "scalar",
                                    LokiResponses.point(
                                            queries.instant(request).series().getFirst(), 0));
                };
        sendResult(request, data, response);
    }

    @RequestMapping(
            path = "/loki/api/v1/query_range",
            method = {GET, POST})
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_LOG_QUERY})
    void range(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        Map<String, Object> data =
                switch (LogQl.kind(request.query())) {
                    case LOG -> EntryEncoding.of(http).result(entries(request));
                    case VECTOR, SCALAR -> LokiResponses.matrix(queries.range(request).series());
                };
        sendResult(request, data, response);
    }

    private List<LogEntry> entries(LokiRequest request) {
        boolean forward = request.choice("direction", "backward", "forward").equals("forward");
        return queries.entries(
                request,
                request.query(),
                request.limit("limit", 100),
                forward ? LogQl.Direction.FORWARD : LogQl.Direction.BACKWARD);
    }

    private static void sendResult(
            LokiRequest request, Map<String, Object> data, HttpServletResponse response)
            throws IOException {
        data.put("stats", request.statistics().describe());
        LokiResponses.sendData(response, data);
    }

    /** Unlike the other routes, this one reports an invalid query in JSON. */
    @RequestMapping(
            path = "/loki/api/v1/format_query",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void format(HttpServletRequest http, HttpServletResponse response) throws IOException {
        String query = LokiRequest.of(http).text("query", "");
        try {
            LokiResponses.sendData(response, QueryFormatter.format(query));
        } catch (QueryException failure) {
            if (!failure.isCausedByText()) throw failure;
            response.setStatus(HttpServletResponse.SC_BAD_REQUEST);
            LokiResponses.send(
                    response,
                    LokiResponses.object(
                            "status",
                            "invalid-query",
                            "error",
                            String.valueOf(failure.getMessage())));
        }
    }
}
