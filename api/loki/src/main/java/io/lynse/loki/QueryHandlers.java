package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.ProductVersion;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Serves log queries, metric queries and the version. */
@RestController
final class QueryHandlers {
    /** Clients select features by Loki's version. */
    private static final String LOKI_VERSION = "3.0.0";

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
        LokiResponses.sendData(response, data);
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
        LokiResponses.sendData(response, data);
    }

    private List<LogEntry> entries(LokiRequest request) {
        boolean forward = request.choice("direction", "backward", "forward").equals("forward");
        return queries.entries(
                request,
                request.query(),
                request.limit("limit", 100),
                forward ? LogQl.Direction.FORWARD : LogQl.Direction.BACKWARD);
    }

    @GetMapping("/loki/api/v1/status/buildinfo")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void buildInfo(HttpServletResponse response) throws IOException {
        Map<String, Object> info =
                LokiResponses.object(
                        "version", LOKI_VERSION, "revision", "lynse-" + ProductVersion.number());
        for (String name : List.of("branch", "buildDate", "buildUser", "goVersion"))
            info.put(name, "");
        LokiResponses.send(response, info);
    }
}
