package io.lynse.http.logs;

import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.http.error.LogErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.expression.Values;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Serves {@code /histogram} with a {@code timechart} whose buckets start at {@code from}. */
final class HistogramRoute {

    private static final int BUCKETS_DEFAULT = 60;
    private static final int BUCKETS_MAX = 1_000;

    /** No stored field can have this name, because it starts with an underscore. */
    private static final String COUNT = "_count";

    /** The key of the events that lack the {@code group_by} field. */
    private static final String NO_VALUE = "";

    private final LogQueries queries;
    private final QueryGate gate;

    HistogramRoute(LogQueries queries, QueryGate gate) {
        this.queries = queries;
        this.gate = gate;
    }

    void histogram(HttpServletRequest request, HttpServletResponse response) throws IOException {
        LogParameters parameters = LogParameters.of(request);
        if (!parameters.queryText().isBlank()) {
            throw LogErrors.validation(
                    "q is not allowed: /histogram counts all events of its indexes. To count the"
                            + " matches of a query, end that query with timechart.");
        }
        long from = parameters.fromNanos("-1h");
        long to = parameters.toNanos("now");
        int requested = (int) parameters.integer("buckets", BUCKETS_DEFAULT, 1, BUCKETS_MAX);
        HistogramBuckets buckets = HistogramBuckets.of(from, to, requested);
        String groupBy = parameters.text("group_by", "");
        if (groupBy.equals(LogEvent.TIME) || groupBy.equals(COUNT)) {
            throw LogErrors.validation("group_by cannot be " + groupBy);
        }
        QueryBuilder chart =
                QueryBuilder.from(parameters.text("index", "*"))
                        .pipe(
                                "timechart span=? aligntime=? count as ?",
                                QueryArgument.seconds(buckets.interval().toSeconds()),
                                QueryArgument.string(buckets.start().toString()),
                                QueryArgument.field(COUNT));
        if (!groupBy.isEmpty()) chart = chart.clause("by ?", QueryArgument.field(groupBy));
        var query = new LogQuery(chart.text(), from, to, false);
        var buffer =
                new RowBuffer(
                        BodyFilter.memory(request),
                        "Use fewer buckets, or group by a field with fewer values.");
        gate.run(deadline -> queries.run(query, 0, Long.MAX_VALUE, buffer, deadline));
        LogEnvelope.send(response, data(buckets, groupBy, buffer.rows()));
    }

    private static Map<String, Object> data(
            HistogramBuckets buckets, String groupBy, List<Map<String, Object>> rows) {
        var counts = new ArrayList<Map<String, Long>>();
        for (int i = 0; i < buckets.count(); i++) counts.add(new TreeMap<>());
        long total = 0;
        for (Map<String, Object> row : rows) {
            long count = (Long) Objects.requireNonNull(row.get(COUNT));
            var time = (Instant) Objects.requireNonNull(row.get(LogEvent.TIME));
            Object group = row.get(groupBy);
            counts.get(buckets.indexOf(time))
                    .merge(group == null ? NO_VALUE : Values.text(group), count, Long::sum);
            total += count;
        }
        var list = new ArrayList<Map<String, Object>>();
        for (int i = 0; i < buckets.count(); i++) {
            var bucket = new LinkedHashMap<String, Object>();
            bucket.put("time", buckets.startOf(i));
            if (groupBy.isEmpty()) {
                bucket.put("count", counts.get(i).getOrDefault(NO_VALUE, 0L));
            } else {
                bucket.put("counts", counts.get(i));
            }
            list.add(bucket);
        }
        var data = new LinkedHashMap<String, Object>();
        data.put("interval", CatalogueText.goDuration(buckets.interval()));
        data.put("total", total);
        data.put("buckets", list);
        return data;
    }
}
