package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import static java.util.Objects.requireNonNull;

import io.lynse.error.ReasonCode;
import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.query.api.QueryException;
import io.lynse.query.logql.LogQl;
import io.lynse.query.pattern.FilterPattern;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Serves the result of the native {@code patterns} command as Loki's patterns. */
@RestController
final class PatternHandler {
    private static final int PATTERNS_MAX = 300;

    private final LokiQueries queries;

    PatternHandler(LokiQueries queries) {
        this.queries = queries;
    }

    @RequestMapping(
            path = "/loki/api/v1/patterns",
            method = {GET, POST})
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_LOG_QUERY})
    void patterns(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        var patterns = new ArrayList<Object>();
        for (Map<String, Object> row : rows(request)) {
            Map<String, Object> pattern =
                    LokiResponses.object(
                            "pattern",
                            String.valueOf(row.get("pattern")),
                            "level",
                            row.getOrDefault(LogQl.LEVEL, ""));
            pattern.put("samples", samples(row));
            patterns.add(pattern);
        }
        LokiResponses.sendData(response, patterns);
    }

    private List<Map<String, Object>> rows(LokiRequest request) {
        QueryBuilder command =
                QueryBuilder.command(
                        "patterns max_templates=? span=?",
                        QueryArgument.number(PATTERNS_MAX),
                        QueryArgument.seconds(request.stepSeconds()));
        try {
            return queries.aggregate(
                    request,
                    request.range(),
                    request.query(),
                    List.of(LogQl.LEVEL),
                    command.clause("logql=true by=?", QueryArgument.field(LogQl.LEVEL)));
        } catch (QueryException failure) {
            // During an upgrade, a shard of release 0.3.0 refuses the options logql and by.
            if (failure.reasonCode() != ReasonCode.UNSUPPORTED_QUERY_PROTOCOL) throw failure;
            return queries
                    .aggregate(request, request.range(), request.query(), List.of(), command)
                    .stream()
                    .map(PatternHandler::withFilterOfExample)
                    .toList();
        }
    }

    /** The filter matches the example, but can miss other lines of the pattern. */
    private static Map<String, Object> withFilterOfExample(Map<String, Object> row) {
        var changed = new HashMap<>(row);
        changed.put(
                "pattern",
                FilterPattern.of(
                                String.valueOf(row.get("pattern")),
                                String.valueOf(row.get("example")))
                        .text());
        return changed;
    }

    private static List<List<Long>> samples(Map<String, Object> row) {
        var times = (List<?>) requireNonNull(row.get("times"));
        var counts = (List<?>) requireNonNull(row.get("counts"));
        return IntStream.range(0, times.size())
                .mapToObj(i ->
                        List.of(((Instant) times.get(i)).getEpochSecond(), (Long) counts.get(i)))
                .toList();
    }
}
