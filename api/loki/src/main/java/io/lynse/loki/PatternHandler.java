package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import static java.util.Objects.requireNonNull;

import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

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
        QueryBuilder command =
                QueryBuilder.command(
                        "patterns max_templates=? span=?",
                        QueryArgument.number(PATTERNS_MAX),
                        QueryArgument.seconds(request.stepSeconds()));
        var samplesByPattern = new LinkedHashMap<String, SortedMap<Long, Long>>();
        for (Map<String, Object> row :
                queries.aggregate(request, request.range(), request.query(), List.of(), command)) {
            String pattern =
                    FilterPattern.of(
                            String.valueOf(row.get("pattern")), String.valueOf(row.get("example")));
            SortedMap<Long, Long> samples =
                    samplesByPattern.computeIfAbsent(pattern, _ -> new TreeMap<>());
            var times = (List<?>) requireNonNull(row.get("times"));
            var counts = (List<?>) requireNonNull(row.get("counts"));
            for (int i = 0; i < times.size(); i++)
                samples.merge(
                        ((Instant) times.get(i)).getEpochSecond(), (Long) counts.get(i), Long::sum);
        }
        var patterns = new ArrayList<Object>();
        samplesByPattern.forEach(
                (pattern, samples) ->
                        patterns.add(
                                LokiResponses.object(
                                        "pattern", pattern, "samples", pairs(samples))));
        LokiResponses.sendData(response, patterns);
    }

    private static List<List<Long>> pairs(SortedMap<Long, Long> samples) {
        return samples.entrySet().stream()
                .map(sample -> List.of(sample.getKey(), sample.getValue()))
                .toList();
    }
}
