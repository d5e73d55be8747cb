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
import io.lynse.query.logql.MetricResult;
import io.lynse.query.logql.QueryFormatter;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Runs and formats log queries and metric queries. */
@RestController
final class QueryHandlers {
    /** Loki's text, which Logs Drilldown shows on the panel. */
    private static final String SERIES_WARNING =
            "maximum number of series ("
                    + LogQl.SERIES_MAX
                    + ") reached for a single query; returning partial results";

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
        LogQl.Kind kind = LogQl.kind(request.query());
        if (kind == LogQl.Kind.LOG)
            throw LogErrors.validation(
                    "a log query cannot be an instant query; use a range query (query_range)");
        MetricResult result = queries.instant(request, isFromDrilldown(http));
        Map<String, Object> data =
                kind == LogQl.Kind.VECTOR
                        ? LokiResponses.vector(result.series())
                        : LokiResponses.result(
                                "scalar", LokiResponses.point(result.series().getFirst(), 0));
        sendResult(request, data, result.truncated(), response);
    }

    @RequestMapping(
            path = "/loki/api/v1/query_range",
            method = {GET, POST})
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_LOG_QUERY})
    void range(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        if (LogQl.kind(request.query()) == LogQl.Kind.LOG) {
            sendResult(
                    request,
                    EntryEncoding.of(http).result(entries(request)),
                    /* truncated= */ false,
                    response);
            return;
        }
        MetricResult result = queries.range(request, isFromDrilldown(http));
        sendResult(request, LokiResponses.matrix(result.series()), result.truncated(), response);
    }

    /** As in Loki, only Logs Drilldown gets a partial result at the limit of series. */
    private static boolean isFromDrilldown(HttpServletRequest http) {
        String tags = http.getHeader("X-Query-Tags");
        return tags != null
                && Arrays.stream(tags.split(","))
                        .map(String::strip)
                        .anyMatch("Source=grafana-lokiexplore-app"::equalsIgnoreCase);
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
            LokiRequest request,
            Map<String, Object> data,
            boolean truncated,
            HttpServletResponse response)
            throws IOException {
        data.put("stats", request.statistics().describe());
        Map<String, Object> body = LokiResponses.object("status", "success", "data", data);
        if (truncated) body.put("warnings", List.of(SERIES_WARNING));
        LokiResponses.send(response, body);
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
