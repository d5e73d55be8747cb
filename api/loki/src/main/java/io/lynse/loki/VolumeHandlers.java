package io.lynse.loki;

import static io.lynse.events.query.QueryArgument.field;
import static io.lynse.events.query.QueryArgument.fields;
import static io.lynse.events.query.QueryArgument.seconds;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.query.logql.LabelStats;
import io.lynse.query.logql.LogQl;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reports the number and the size of the entries that match a selector. */
@RestController
final class VolumeHandlers {
    private static final QueryArgument BYTES = field(LogQl.BYTES);
    private static final String BUCKET = "__bucket__";

    /** The bytes of one label set, by the end of each step in nanoseconds. */
    private record Volume(Map<String, String> labels, SortedMap<Long, Long> bytesByTime) {
        long total() {
            return bytesByTime.values().stream().mapToLong(Long::longValue).sum();
        }

        List<JsonOut.Part> points() {
            return bytesByTime.entrySet().stream()
                    .map(step -> LokiResponses.point(step.getKey(), step.getValue().doubleValue()))
                    .toList();
        }
    }

    private final LokiQueries queries;

    VolumeHandlers(LokiQueries queries) {
        this.queries = queries;
    }

    @RequestMapping(
            path = "/loki/api/v1/index/stats",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void stats(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        LabelStats totals =
                queries.labelStats(
                        request, request.range(), request.query(), /* measuresBytes= */ true);
        var stats = new LinkedHashMap<String, Long>();
        stats.put("streams", totals.labelSets());
        stats.put("entries", totals.entries());
        stats.put("bytes", totals.bytes());
        stats.put("chunks", 0L); // Lynse does not store entries by label set.
        LokiResponses.send(response, stats);
    }

    @RequestMapping(
            path = "/loki/api/v1/index/volume",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void volume(HttpServletRequest http, HttpServletResponse response) throws IOException {
        var result =
                largest(LokiRequest.of(http), 0).stream()
                        .map(volume ->
                                LokiResponses.object(
                                        "metric",
                                        volume.labels(),
                                        "value",
                                        volume.points().getFirst()))
                        .toList();
        LokiResponses.sendData(response, LokiResponses.result("vector", result));
    }

    @RequestMapping(
            path = "/loki/api/v1/index/volume_range",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void volumeRange(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        var result =
                largest(request, request.stepSeconds()).stream()
                        .map(volume ->
                                LokiResponses.object(
                                        "metric", volume.labels(), "values", volume.points()))
                        .toList();
        LokiResponses.sendData(response, LokiResponses.result("matrix", result));
    }

    /** Returns the largest volumes. A step of 0 stands for the whole range. */
    private List<Volume> largest(LokiRequest request, long stepSeconds) {
        int limit = request.text("limit", "0").equals("0") ? 100 : request.limit("limit", 100);
        LokiRequest.Range range = request.range();
        boolean byName = request.choice("aggregateBy", "series", "labels").equals("labels");
        List<String> targets =
                Arrays.stream(request.text("targetLabels", "").split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList();
        List<String> named =
                targets.isEmpty() && !byName ? LogQl.selectorLabels(request.query()) : targets;
        List<String> keys =
                named.isEmpty() ? List.of(LogQl.STREAM) : named.stream().distinct().toList();
        var columns = new ArrayList<>(keys);
        columns.add(LogQl.BYTES);

        var volumes = new HashMap<Map<String, String>, Volume>();
        for (Map<String, Object> row :
                queries.aggregate(
                        request, range, request.query(), columns, commands(keys, stepSeconds))) {
            Map<String, String> labels =
                    named.isEmpty() ? LokiQueries.streamOf(request, row) : labelsOf(row, keys);
            if (!labels.keySet().containsAll(targets)) continue;
            List<Map<String, String>> groups =
                    byName
                            ? labels.keySet().stream().map(name -> Map.of(name, "")).toList()
                            : List.of(labels);
            for (Map<String, String> group : groups) {
                volumes.computeIfAbsent(group, _ -> new Volume(group, new TreeMap<>()))
                        .bytesByTime()
                        .merge(
                                stepEndNanos(row, stepSeconds, range),
                                LokiQueries.number(row, LogQl.BYTES),
                                Long::sum);
            }
        }
        return volumes.values().stream()
                .sorted(
                        Comparator.comparingLong(Volume::total)
                                .reversed()
                                .thenComparing(volume -> volume.labels().toString()))
                .limit(limit)
                .toList();
    }

    private static QueryBuilder commands(List<String> keys, long stepSeconds) {
        keys.forEach(LokiQueries::validateLabel);
        QueryBuilder stats =
                QueryBuilder.command("stats sum(?) as ? by ?", BYTES, BYTES, fields(keys));
        if (stepSeconds == 0) return stats;
        return QueryBuilder.command("bin _time span=? as ?", seconds(stepSeconds), field(BUCKET))
                .pipe(stats.clause(", ?", field(BUCKET)));
    }

    private static long stepEndNanos(
            Map<String, Object> row, long stepSeconds, LokiRequest.Range range) {
        if (!(row.get(BUCKET) instanceof Instant start)) return range.endNanos();
        Instant end = start.plusSeconds(stepSeconds);
        return end.isAfter(Instant.EPOCH.plusNanos(range.endNanos()))
                ? range.endNanos()
                : TimeSyntax.nanosOf(end);
    }

    private static Map<String, String> labelsOf(Map<String, Object> row, List<String> names) {
        var labels = new TreeMap<String, String>();
        for (String name : names) {
            if (row.get(name) instanceof String value) labels.put(name, value);
        }
        return labels;
    }
}
