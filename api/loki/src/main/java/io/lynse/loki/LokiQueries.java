package io.lynse.loki;

import io.lynse.events.query.QueryBuilder;
import io.lynse.http.logs.QueryGate;
import io.lynse.http.logs.RowBuffer;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.logql.AggregatedMetrics;
import io.lynse.query.logql.IntervalSampler;
import io.lynse.query.logql.LabelStats;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.MetricResult;
import io.lynse.query.logql.Series;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Runs LogQL through the {@link QueryGate}, and charges the results to the request's memory.
 * Results are complete before a response starts, so a failure has an error status, and a slow
 * client holds no permit.
 */
final class LokiQueries {
    // Approximate heap sizes.
    private static final int ENTRY_BYTES = 320;
    private static final int LABEL_BYTES = 96;
    private static final int POINT_BYTES = 16;

    private final LogQl logQl;
    private final QueryGate gate;

    LokiQueries(LogQl logQl, QueryGate gate) {
        this.logQl = logQl;
        this.gate = gate;
    }

    List<LogEntry> entries(
            LokiRequest request, String query, int limit, LogQl.Direction direction) {
        LokiRequest.Range range = request.range();
        var entries = new ArrayList<LogEntry>();
        Set<Map<String, String>> charged = Collections.newSetFromMap(new IdentityHashMap<>());
        Consumer<LogEntry> sink =
                entry -> {
                    request.memory().countHeap(heapBytes(entry, charged::add));
                    entries.add(entry);
                };
        var sampler =
                new IntervalSampler(
                        range.startNanos(),
                        range.endNanos(),
                        limit,
                        direction,
                        request.intervalNanos());
        QueryOutcome outcome =
                gate.runQueued(deadline ->
                        sampler.run(
                                (from, to, pageLimit, page) ->
                                        logQl.entries(
                                                query, from, to, pageLimit, direction, page,
                                                deadline),
                                sink));
        request.statistics().count(outcome.scanned(), entries.size());
        return entries;
    }

    MetricResult instant(LokiRequest request, boolean truncatesSeries) {
        long timeNanos = request.timeNanos("time");
        return metric(
                request,
                deadline -> logQl(truncatesSeries).instant(request.query(), timeNanos, deadline));
    }

    MetricResult range(LokiRequest request, boolean truncatesSeries) {
        LokiRequest.Range range = request.alignedRange();
        long stepNanos = request.stepNanos();
        return metric(
                request,
                deadline ->
                        logQl(truncatesSeries)
                                .range(
                                        AggregatedMetrics.rewrite(request.query()),
                                        range.startNanos(),
                                        range.endNanos(),
                                        stepNanos,
                                        deadline));
    }

    private LogQl logQl(boolean truncatesSeries) {
        return truncatesSeries ? logQl.truncatingSeries() : logQl;
    }

    private MetricResult metric(LokiRequest request, Function<Deadline, MetricResult> query) {
        MetricResult result = gate.runQueued(query);
        gate.countScanned(result.scanned());
        request.statistics().count(result.scanned(), result.series().size());
        for (Series series : result.series())
            request.memory()
                    .countHeap((long) POINT_BYTES * series.size() + heapBytes(series.labels()));
        return result;
    }

    /** Runs native commands on the entries of a log query, as {@link LogQl#aggregate} does. */
    List<Map<String, Object>> aggregate(
            LokiRequest request,
            LokiRequest.Range range,
            String query,
            List<String> labels,
            QueryBuilder commands) {
        var rows = new RowBuffer(request.memory(), "Narrow the selector or the time range.");
        gate.runQueued(deadline ->
                logQl.aggregate(
                        query,
                        labels,
                        commands,
                        range.startNanos(),
                        range.endNanos(),
                        rows,
                        deadline));
        return rows.rows();
    }

    LabelStats labelStats(
            LokiRequest request, LokiRequest.Range range, String query, boolean measuresBytes) {
        LabelStats stats =
                gate.runQueued(deadline ->
                        logQl.labelStats(
                                query,
                                measuresBytes,
                                range.startNanos(),
                                range.endNanos(),
                                request.memory()::countHeap,
                                deadline));
        gate.countScanned(stats.scanned());
        for (String name : stats.valuesByLabel().keySet())
            request.memory().countHeap(ENTRY_BYTES + 2L * name.length());
        return stats;
    }

    /** Starts a live query. */
    TailSession tail(LokiRequest request) {
        return logQl.tail(
                request.query(),
                request.limit("limit", 100),
                request.startNanos(Long.MAX_VALUE, "1h"));
    }

    /** Starts a live query, and passes its stored matches to the sink. */
    TailSession tail(LokiRequest request, RowSink stored) {
        TailSession session = tail(request);
        try {
            session.catchUp(stored, gate.deadline());
            return session;
        } catch (RuntimeException failure) {
            session.close();
            throw failure;
        }
    }

    /** Returns a count or a sum. The sum of no values is 0. */
    static long number(Map<String, Object> row, String column) {
        return row.get(column) instanceof Number number ? number.longValue() : 0;
    }

    /** Returns the labels in the column {@link LogQl#STREAM}, and charges them to the request. */
    static Map<String, String> streamOf(LokiRequest request, Map<String, Object> row) {
        Map<String, String> labels = LogQl.streamLabels(row);
        request.memory().countHeap(heapBytes(labels));
        return labels;
    }

    /** Rejects a name that cannot be the name of a label. */
    static void validateLabel(String label) {
        if (!label.matches("[A-Za-z_]\\w*"))
            throw LokiRequest.invalid("label name", label, "letters, digits and underscores");
    }

    static long heapBytes(LogEntry entry) {
        return heapBytes(entry, _ -> true);
    }

    /** Omits the maps that the entry shares with an earlier one. */
    private static long heapBytes(LogEntry entry, Predicate<Map<String, String>> isNew) {
        long bytes = ENTRY_BYTES + 2L * entry.line().length();
        if (isNew.test(entry.stream())) bytes += heapBytes(entry.stream());
        if (isNew.test(entry.metadata())) bytes += heapBytes(entry.metadata());
        // Parsed labels can make the entry a stream of its own, which has a copy of all labels.
        if (!entry.parsed().isEmpty())
            bytes +=
                    heapBytes(entry.parsed())
                            + (long) LABEL_BYTES
                                    * (entry.stream().size() + entry.metadata().size());
        if (!entry.fields().isEmpty()) bytes += heapBytes(entry.fields());
        return bytes;
    }

    static long heapBytes(Map<String, String> labels) {
        long bytes = 0;
        for (Map.Entry<String, String> label : labels.entrySet())
            bytes += LABEL_BYTES + 2L * (label.getKey().length() + label.getValue().length());
        return bytes;
    }
}
